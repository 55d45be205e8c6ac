package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;

/**
 * A signalling stream that carries a few short length-prefixed messages. Each received message is passed up whole, and
 * written messages must be {@link #framed}. The stream is ready immediately.
 */
public final class PathSignallingStream implements Machine<LayerInput, LayerOutput<Boolean>> {
    /** The protocol by which two hosts coordinate a traversal attempt. */
    public static final String PROTOCOL = "/starling/path/1.0.0";

    /**
     * The protocol by which a relay reports its STUN ports and the observed address of a peer at the other end of a
     * circuit.
     */
    public static final String WITNESS = "/starling/witness/1.0.0";

    private static final long TIMEOUT_NS = 20_000_000_000L;
    /** The maximum number of received messages. Most are padding for a spray between two small port blocks. */
    private static final int MESSAGES_MAX = 80;

    private final LengthPrefixed messages = new LengthPrefixed(PathMessage.BYTES_MAX);
    private int received;
    private long deadlineNs = Env.NEVER;

    /** Creates the machine for either side of a stream. */
    public PathSignallingStream() {}

    /** Adds the length prefix to a message. */
    public static ByteBuffer framed(Bytes message) {
        return LengthPrefixed.framed(message);
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                env.out(new LayerOutput.Ready<>(true));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> deadlineNs = Env.NEVER;
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("path-timeout", "the path signalling stream timed out", env);
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<Boolean>> env) {
        try {
            for (Bytes next = messages.read(data); next != null; next = messages.read(data)) {
                if (++received > MESSAGES_MAX) {
                    fail("path-talkative", "the remote peer sent more than " + MESSAGES_MAX + " messages", env);
                    break;
                }
                env.out(new LayerOutput.Up<>(ByteBuffer.wrap(next.toArray())));
            }
        } catch (IllegalArgumentException e) {
            fail("path-malformed", String.valueOf(e.getMessage()), env);
        }
        data.position(data.limit());
    }

    private void fail(String code, String reason, Env<? super LayerOutput<Boolean>> env) {
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>(code, reason));
    }
}
