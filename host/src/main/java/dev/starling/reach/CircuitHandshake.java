package dev.starling.reach;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.libp2p.relay.RelayTalk;
import java.util.function.Consumer;

/**
 * Wraps the relay handshake at the start of a circuit and reports its results.
 *
 * @param quota receives the relay's limit
 * @param listener receives the relay message that completes the handshake
 */
record CircuitHandshake(RelayTalk handshake, CircuitQuota quota, Consumer<RelayMessage> listener)
        implements Machine<LayerInput, LayerOutput<RelayMessage>> {
    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<RelayMessage>> env) {
        handshake.handle(input, env.as(output -> {
            quota.grant(handshake.limit());
            if (output instanceof LayerOutput.Ready<RelayMessage>(RelayMessage value)) {
                listener.accept(value);
            }
            env.out(output);
        }));
    }

    @Override
    public long deadlineNs() {
        return handshake.deadlineNs();
    }
}
