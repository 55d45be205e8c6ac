package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.LengthPrefixed;
import java.nio.ByteBuffer;

/**
 * A stream of few short messages, each with its length before it. What comes goes up whole; what is written has to be {@link #framed}. Ready
 * at once.
 */
public final class PathTalk implements Machine<LayerInput, LayerOutput<Boolean>> {
    /** Two hosts look for a way. */
    public static final String PROTOCOL = "/starling/path/1.0.0";

    /** A relay tells of its reflectors, and where it has the peer that one is connected with by way of it. */
    public static final String WITNESS = "/starling/witness/1.0.0";

    private static final long TIMEOUT_NS = 20_000_000_000L;
    /** Most of them pay for many datagrams between small blocks. */
    private static final int MESSAGES_MAX = 80;

    private final LengthPrefixed messages = new LengthPrefixed(PathMessage.BYTES_MAX);
    private int heard;
    private long deadlineNs = Env.NEVER;

    /** One of either side. */
    public PathTalk() {}

    /** A message as it stands on the wire. */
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
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> deadlineNs = Env.NEVER;
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("path-timeout", "nothing has come of it", env);
                }
            }
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<Boolean>> env) {
        try {
            for (Bytes next = messages.read(data); next != null; next = messages.read(data)) {
                if (++heard > MESSAGES_MAX) {
                    fail("path-talkative", "more than " + MESSAGES_MAX + " messages", env);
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
