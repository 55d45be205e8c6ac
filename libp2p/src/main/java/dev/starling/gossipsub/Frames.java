package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * One stream between two peers, on which one side writes and the other reads: each RPC with its length before it. Each {@code Up} is one
 * whole RPC. What is too long is passed over, since a peer that loses its stream may never open another.
 */
public final class Frames implements Machine<LayerInput, LayerOutput<GossipVersion>> {
    /** A tag and a length, twice. */
    private static final int HEAD_BYTES_MAX = 1 + 2 * Varint.BYTES_MAX;

    private static final byte MESSAGE_TAG = 2 << 3 | 2;

    /** Room that is taken before there is anything to fill it: who only announces much gets little. */
    private static final int FIRST_BYTES = 16 << 10;

    private final GossipVersion version;
    private final boolean reads;
    private final int bytesMax;
    private final Runnable tooLong;

    private final byte[] length = new byte[Varint.BYTES_MAX];
    private int lengthBytes;
    private byte[] frame = new byte[0];
    private int frameBytes;
    /** Of the present frame, still to come; −1 before its length is known. */
    private long missing = -1;

    private boolean skipping;

    private Frames(GossipVersion version, boolean reads, int bytesMax, Runnable tooLong) {
        this.version = version;
        this.reads = reads;
        this.bytesMax = bytesMax;
        this.tooLong = tooLong;
    }

    /**
     * For a stream that the other side has opened.
     *
     * @param bytesMax the longest RPC taken
     * @param tooLong told of each that is longer
     */
    public static Frames reading(GossipVersion version, int bytesMax, Runnable tooLong) {
        return new Frames(version, /* reads= */ true, bytesMax, tooLong);
    }

    /** For a stream that we have opened: nothing comes on it. */
    public static Frames writing(GossipVersion version) {
        return new Frames(version, /* reads= */ false, 0, () -> {});
    }

    /** An RPC as it stands on a stream. */
    static Bytes framed(Bytes rpc) {
        byte[] out = new byte[Varint.length(rpc.length()) + rpc.length()];
        int at = Varint.encode(rpc.length(), out, 0);
        System.arraycopy(rpc.shared(), 0, out, at, rpc.length());
        return Bytes.wrap(out);
    }

    /** An RPC that has one message and nothing else. */
    static Bytes of(GossipMessage message) {
        return of(List.of(message));
    }

    /** An RPC of some messages. */
    static Bytes of(List<GossipMessage> messages) {
        int bytes = 0;
        for (GossipMessage message : messages) {
            int length = message.encoded().length();
            bytes += 1 + Varint.length(length) + length;
        }
        byte[] out = new byte[Varint.length(bytes) + bytes];
        int at = Varint.encode(bytes, out, 0);
        for (GossipMessage message : messages) {
            Bytes encoded = message.encoded();
            out[at++] = MESSAGE_TAG;
            at = Varint.encode(encoded.length(), out, at);
            System.arraycopy(encoded.shared(), 0, out, at, encoded.length());
            at += encoded.length();
        }
        return Bytes.wrap(out);
    }

    /** How long an RPC is taken where messages have so many bytes at most. */
    static int bytesFor(int messageBytesMax) {
        return messageBytesMax + HEAD_BYTES_MAX;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<GossipVersion>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(version));
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                if (reads) {
                    env.out(new LayerOutput.End<>());
                }
            }
            case LayerInput.Tick() -> {}
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<GossipVersion>> env) {
        while (data.hasRemaining()) {
            if (missing < 0 && !begins(data, env)) {
                return;
            }
            int bytes = (int) Math.min(missing, data.remaining());
            if (skipping) {
                data.position(data.position() + bytes);
            } else {
                take(data, bytes);
            }
            missing -= bytes;
            if (missing == 0) {
                missing = -1;
                if (!skipping) {
                    ByteBuffer whole = ByteBuffer.wrap(frame, 0, frameBytes);
                    frame = new byte[0];
                    env.out(new LayerOutput.Up<>(whole));
                }
            }
        }
    }

    private void take(ByteBuffer data, int bytes) {
        if (frameBytes + bytes > frame.length) {
            long wanted = Math.max(frameBytes + bytes, 2L * frame.length);
            frame = Arrays.copyOf(frame, (int) Math.min(wanted, frameBytes + missing));
        }
        data.get(frame, frameBytes, bytes);
        frameBytes += bytes;
    }

    /** Whether there is a length now. */
    private boolean begins(ByteBuffer data, Env<? super LayerOutput<GossipVersion>> env) {
        while (data.hasRemaining()) {
            length[lengthBytes++] = data.get();
            long bytes;
            try {
                bytes = Varint.tryDecode(length, 0, lengthBytes);
            } catch (IllegalArgumentException none) {
                data.position(data.limit());
                env.out(new LayerOutput.Fail<>("malformed", "an RPC has no length: " + none.getMessage()));
                return false;
            }
            if (bytes == 0) {
                lengthBytes = 0;
            } else if (bytes != Varint.INCOMPLETE) {
                lengthBytes = 0;
                missing = bytes;
                frameBytes = 0;
                skipping = bytes > bytesMax;
                if (skipping) {
                    tooLong.run();
                } else {
                    frame = new byte[(int) Math.min(bytes, FIRST_BYTES)];
                }
                return true;
            }
        }
        return false;
    }
}
