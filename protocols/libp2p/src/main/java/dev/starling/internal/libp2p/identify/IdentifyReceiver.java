package dev.starling.internal.libp2p.identify;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.util.VarintDecoder;
import dev.starling.libp2p.IdentifyMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives the remote peer's identify message. It reads length-prefixed parts until the stream ends
 * (identify/README.md), for at most {@link #TIMEOUT_NS}. It emits the result as {@link LayerOutput.Ready}, followed by
 * {@link LayerOutput.End}.
 */
public final class IdentifyReceiver implements Machine<LayerInput, LayerOutput<IdentifyMessage>> {
    /** The timeout of five seconds, as in go-libp2p. */
    public static final long TIMEOUT_NS = 5_000_000_000L;

    /** Three bytes suffice for the largest part. */
    private static final int PREFIX_BYTES_MAX = 3;

    private final List<Bytes> parts = new ArrayList<>();
    private final VarintDecoder prefix = VarintDecoder.minimal(PREFIX_BYTES_MAX);
    private @Nullable ByteArrayOutputStream part;
    private int missing;
    private long deadlineNs = Env.NEVER;
    private boolean finished;

    /** Creates the receiver for one stream. */
    public IdentifyReceiver() {}

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<IdentifyMessage>> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case LayerInput.Begin() -> deadlineNs = env.nowNs() + TIMEOUT_NS;
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
            case LayerInput.EndAbove() -> {}
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("an identify stream does not carry application data: " + from);
            case LayerInput.EndBelow() -> end(env);
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the remote peer did not send its identify message within 5 s", env);
                }
            }
        }
    }

    private void onData(ByteBuffer data, Env<? super LayerOutput<IdentifyMessage>> env) {
        while (data.hasRemaining() && !finished) {
            ByteArrayOutputStream open = part;
            if (open == null) {
                lengthByte(data.get(), env);
                continue;
            }
            int bytes = Math.min(missing, data.remaining());
            byte[] copy = new byte[bytes];
            data.get(copy);
            open.writeBytes(copy);
            missing -= bytes;
            if (missing == 0) {
                parts.add(Bytes.wrap(open.toByteArray()));
                part = null;
            }
        }
    }

    private void lengthByte(byte next, Env<? super LayerOutput<IdentifyMessage>> env) {
        try {
            if (!prefix.add(next)) {
                return;
            }
        } catch (IllegalArgumentException e) {
            fail("bad-length", "invalid length prefix in an identify message: " + e.getMessage(), env);
            return;
        }
        long bytes = prefix.value();
        if (bytes > IdentifyMessage.MESSAGE_BYTES_MAX || parts.size() >= IdentifyMessage.PARTS_MAX) {
            fail(
                    "too-large",
                    "the identify message is too large: part " + (parts.size() + 1) + " has " + bytes + " bytes",
                    env);
        } else if (bytes > 0) {
            part = new ByteArrayOutputStream((int) bytes);
            missing = (int) bytes;
        } else {
            parts.add(Bytes.EMPTY);
        }
    }

    private void end(Env<? super LayerOutput<IdentifyMessage>> env) {
        if (part != null || prefix.isIncomplete() || parts.isEmpty()) {
            fail("ended-early", "the remote peer closed the stream before its identify message was complete", env);
            return;
        }
        IdentifyMessage message;
        try {
            message = IdentifyMessage.of(parts);
        } catch (IllegalArgumentException e) {
            fail("bad-message", String.valueOf(e.getMessage()), env);
            return;
        }
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Ready<>(message));
        env.out(new LayerOutput.End<>());
    }

    private void fail(String code, String reason, Env<? super LayerOutput<IdentifyMessage>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("identify-" + code, reason));
    }
}
