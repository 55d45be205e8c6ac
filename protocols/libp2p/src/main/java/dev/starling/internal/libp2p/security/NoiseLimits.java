package dev.starling.internal.libp2p.security;

/**
 * The limits of a {@link NoiseMachine}.
 *
 * @param handshakeNs the timeout from {@code Begin} to {@code Ready}, in nanoseconds
 * @param payloadBytesMax the maximum payload size of a handshake message, in bytes; an 8192-bit RSA key and its
 *     signature take 2,090
 * @param muxersMax the maximum length of the multiplexer list; a longer list is treated as empty. go-libp2p allows 100
 * @param framesMax the maximum number of frames per direction, after which the connection fails; js-libp2p allows 2^32
 *     − 1
 */
public record NoiseLimits(long handshakeNs, int payloadBytesMax, int muxersMax, long framesMax) {
    private static final int FRAME_BYTES_MAX = 65_535;
    private static final int HANDSHAKE_OVERHEAD_MAX = 96;

    /** The defaults: 10 s, 8 KiB, 100 multiplexers and 2^63 − 1 frames. */
    public static final NoiseLimits DEFAULT = new NoiseLimits(10_000_000_000L, 8192, 100, Long.MAX_VALUE);

    public NoiseLimits {
        if (handshakeNs <= 0
                || payloadBytesMax < 0
                || payloadBytesMax > FRAME_BYTES_MAX - HANDSHAKE_OVERHEAD_MAX
                || muxersMax < 0
                || framesMax < 0) {
            throw new IllegalArgumentException(
                    "Noise limits out of range: handshakeNs must be positive, the others must not be"
                            + " negative, and the payload must fit in one frame, but they are handshakeNs "
                            + handshakeNs + ", payloadBytesMax " + payloadBytesMax + ", muxersMax " + muxersMax
                            + ", framesMax " + framesMax);
        }
    }
}
