package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.VarintDecoder;
import dev.starling.libp2p.GossipMessage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The length-prefixed RPC framing of one unidirectional GossipSub stream. Each {@code Up} output is one complete RPC.
 * An oversized RPC is skipped and the stream stays open, because a peer that loses its stream may never open another.
 */
public final class Frames implements Machine<LayerInput, LayerOutput<GossipVersion>> {

    private static final byte MESSAGE_TAG = 2 << 3 | 2;

    /**
     * The initial buffer size for a frame. The buffer grows only as data arrives, so a large length prefix alone costs
     * little memory.
     */
    private static final int FIRST_BYTES = 16 << 10;

    private final GossipVersion version;
    private final boolean reads;
    private final int bytesMax;
    private final Runnable tooLong;

    private final VarintDecoder prefix = VarintDecoder.minimal();
    private byte[] frame = new byte[0];
    private int frameBytes;
    /** The number of bytes missing from the current frame, or −1 while its length is unknown. */
    private long missing = -1;

    private boolean skipping;

    private Frames(GossipVersion version, boolean reads, int bytesMax, Runnable tooLong) {
        this.version = version;
        this.reads = reads;
        this.bytesMax = bytesMax;
        this.tooLong = tooLong;
    }

    /**
     * Creates the framing for a stream that the remote peer has opened.
     *
     * @param bytesMax the maximum size of an RPC
     * @param tooLong the callback that runs for each larger RPC
     */
    public static Frames reading(GossipVersion version, int bytesMax, Runnable tooLong) {
        return new Frames(version, /* reads= */ true, bytesMax, tooLong);
    }

    /** Creates the framing for a stream that we have opened, which is used only for writing. */
    public static Frames writing(GossipVersion version) {
        return new Frames(version, /* reads= */ false, 0, () -> {});
    }

    /** Returns the RPC with its length prefix. */
    static Bytes framed(Bytes rpc) {
        byte[] out = new byte[Varint.length(rpc.length()) + rpc.length()];
        int at = Varint.encode(rpc.length(), out, 0);
        System.arraycopy(rpc.backingArray(), 0, out, at, rpc.length());
        return Bytes.wrap(out);
    }

    /** Returns a framed RPC that contains only {@code message}. */
    public static Bytes of(GossipMessage message) {
        return of(List.of(message));
    }

    /** Returns a framed RPC that contains only {@code messages}. */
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
            System.arraycopy(encoded.backingArray(), 0, out, at, encoded.length());
            at += encoded.length();
        }
        return Bytes.wrap(out);
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<GossipVersion>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(version));
            case LayerInput.FromBelow(ByteBuffer data) -> onData(data, env);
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

    private void onData(ByteBuffer data, Env<? super LayerOutput<GossipVersion>> env) {
        while (data.hasRemaining()) {
            if (missing < 0 && !readLength(data, env)) {
                return;
            }
            int bytes = (int) Math.min(missing, data.remaining());
            if (skipping) {
                data.position(data.position() + bytes);
            } else {
                append(data, bytes);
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

    private void append(ByteBuffer data, int bytes) {
        if (frameBytes + bytes > frame.length) {
            long wanted = Math.max(frameBytes + bytes, 2L * frame.length);
            frame = Arrays.copyOf(frame, (int) Math.min(wanted, frameBytes + missing));
        }
        data.get(frame, frameBytes, bytes);
        frameBytes += bytes;
    }

    /** Reads the length prefix, and returns whether it is complete. */
    private boolean readLength(ByteBuffer data, Env<? super LayerOutput<GossipVersion>> env) {
        while (data.hasRemaining()) {
            boolean complete;
            try {
                complete = prefix.add(data.get());
            } catch (IllegalArgumentException malformed) {
                data.position(data.limit());
                env.out(new LayerOutput.Fail<>("malformed", "invalid RPC length prefix: " + malformed.getMessage()));
                return false;
            }
            long bytes = prefix.value();
            if (complete && bytes > 0) {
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
