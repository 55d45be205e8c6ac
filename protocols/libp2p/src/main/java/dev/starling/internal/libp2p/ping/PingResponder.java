package dev.starling.internal.libp2p.ping;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/**
 * The responder of the ping protocol, which echoes each complete block of 32 bytes. It closes the stream when the
 * remote peer does, and fails it after {@link #IDLE_NS} without input.
 */
public final class PingResponder implements Machine<LayerInput, LayerOutput<Void>> {
    public static final String PROTOCOL = "/ipfs/ping/1.0.0";

    /** The size of one ping, in bytes. */
    public static final int PING_BYTES = 32;

    /** The idle timeout of one minute, as in go-libp2p. */
    public static final long IDLE_NS = 60_000_000_000L;

    private final ByteBuffer block = ByteBuffer.allocate(PING_BYTES);
    private long deadlineNs = Env.NEVER;

    /** Creates the responder for one stream. */
    public PingResponder() {}

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Void>> env) {
        switch (input) {
            case LayerInput.Begin() -> deadlineNs = env.nowNs() + IDLE_NS;
            case LayerInput.FromBelow(ByteBuffer data) -> echo(data, env);
            case LayerInput.EndAbove() -> {}
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("a ping stream does not carry application data: " + from);
            case LayerInput.EndBelow() -> {
                deadlineNs = Env.NEVER;
                env.out(new LayerOutput.End<>());
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    deadlineNs = Env.NEVER;
                    env.out(new LayerOutput.Fail<>("ping-idle", "the remote peer sent no ping for 60 s"));
                }
            }
        }
    }

    private void echo(ByteBuffer data, Env<? super LayerOutput<Void>> env) {
        deadlineNs = env.nowNs() + IDLE_NS;
        while (data.hasRemaining()) {
            block.put(data.get());
            if (!block.hasRemaining()) {
                env.out(new LayerOutput.Down<>(block.flip()));
                block.clear();
            }
        }
    }
}
