package dev.starling.reach;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.peer.protocol.Ration;
import dev.starling.relay.RelayMessage;
import dev.starling.relay.RelayTalk;
import java.util.function.Consumer;

/**
 * The talk with a relay at the beginning of a connection, of which others hear too.
 *
 * @param ration learns the relay's limit
 * @param listener learns with what the talk is ready
 */
record CircuitTalk(RelayTalk talk, Ration ration, Consumer<RelayMessage> listener)
        implements Machine<LayerInput, LayerOutput<RelayMessage>> {
    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<RelayMessage>> env) {
        talk.handle(input, env.as(output -> {
            ration.grant(talk.limit());
            if (output instanceof LayerOutput.Ready<RelayMessage>(RelayMessage value)) {
                listener.accept(value);
            }
            env.out(output);
        }));
    }

    @Override
    public long deadlineNs() {
        return talk.deadlineNs();
    }
}
