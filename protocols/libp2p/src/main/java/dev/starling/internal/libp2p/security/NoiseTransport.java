package dev.starling.internal.libp2p.security;

import dev.starling.core.Env;
import dev.starling.core.LayerOutput;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts the Noise transport frames that follow the handshake (libp2p specs, noise, "Wire Format"): a
 * 16-bit length, the ciphertext and the tag. Each direction reuses one buffer, so a frame allocates only the nonce and
 * the output record.
 */
@SuppressWarnings("ByteBufferBackingArray") // The scratch buffers have an array offset of 0.
final class NoiseTransport {
    /** The maximum plaintext size of a frame whose length fits in 16 bits. */
    static final int PLAINTEXT_BYTES_MAX = 0xffff - CipherState.TAG_BYTES;

    private static final int HEADER_BYTES = 2;
    /** Frames up to this size get a temporary buffer, so that an idle connection holds no buffer. */
    private static final int SMALL_BYTES = 4096;
    /** The number of consecutive small frames after which the large buffer is released. */
    private static final int SMALL_FRAMES_MAX = 8;

    private final CipherState sending;
    private final CipherState receiving;
    private final Scratch out = new Scratch();
    private final Scratch in = new Scratch();

    NoiseTransport(CipherState sending, CipherState receiving) {
        this.sending = sending;
        this.receiving = receiving;
    }

    /** Sends all of {@code data}, in frames of the maximum size. */
    void send(ByteBuffer data, Env<? super LayerOutput<Secured>> env) throws NoiseException {
        while (data.hasRemaining()) {
            int length = Math.min(PLAINTEXT_BYTES_MAX, data.remaining());
            ByteBuffer frame = out.withCapacity(HEADER_BYTES + length + CipherState.TAG_BYTES);
            byte[] plain = frame.array();
            int from = HEADER_BYTES;
            if (data.hasArray()) {
                plain = data.array();
                from = data.arrayOffset() + data.position();
                data.position(data.position() + length);
            } else {
                // The data has no accessible array, so it is copied and encrypted in place.
                data.get(plain, from, length);
            }
            int sealed = sending.encryptWithAd(CipherState.NO_AD, plain, from, length, frame.array(), HEADER_BYTES);
            frame.clear()
                    .order(ByteOrder.BIG_ENDIAN)
                    .putShort(0, (short) sealed)
                    .limit(HEADER_BYTES + sealed);
            env.out(new LayerOutput.Down<>(frame));
        }
    }

    /** Decrypts a frame and passes its plaintext up. */
    void receive(FrameReader frame, Env<? super LayerOutput<Secured>> env) throws NoiseException {
        ByteBuffer plain = in.withCapacity(frame.length());
        int length = receiving.decryptWithAd(
                CipherState.NO_AD, frame.array(), frame.from(), frame.length(), plain.array(), 0);
        if (length > 0) {
            plain.clear().order(ByteOrder.BIG_ENDIAN).limit(length);
            env.out(new LayerOutput.Up<>(plain));
        }
    }

    /** The reusable buffer of one direction. */
    private static final class Scratch {
        private @Nullable ByteBuffer large;
        private int consecutiveSmall;

        /** Returns a buffer with a capacity of at least {@code bytes}. */
        ByteBuffer withCapacity(int bytes) {
            ByteBuffer current = large;
            if (bytes <= SMALL_BYTES) {
                if (++consecutiveSmall > SMALL_FRAMES_MAX) {
                    large = null;
                    current = null;
                }
                return current == null ? ByteBuffer.allocate(bytes) : current;
            }
            consecutiveSmall = 0;
            if (current == null || current.capacity() < bytes) {
                int doubled = current == null ? 0 : Math.min(2 * current.capacity(), HEADER_BYTES + 0xffff);
                current = ByteBuffer.allocate(Math.max(bytes, doubled));
                large = current;
            }
            return current;
        }
    }
}
