package dev.starling.internal.libp2p.security;

/**
 * The limits of a {@link TlsMachine}. The handshake timeout is set by the owner of the layer stack.
 *
 * @param handshakeBytesMax the maximum number of bytes, including record overhead, that the remote peer may send before
 *     the handshake is complete
 * @param recordsWithoutDataMax the maximum number of consecutive records without application data, such as empty
 *     records, key updates and tickets
 * @param recordsPerKeyMax the number of records after which we update our key; AES-GCM is safe for 2^24.5 full records
 *     (RFC 8446 §5.5)
 * @param idleNs the idle time after which buffers are released, in nanoseconds
 */
public record TlsLimits(int handshakeBytesMax, int recordsWithoutDataMax, long recordsPerKeyMax, long idleNs) {
    /** The defaults: 16 KiB, 32 records, 2^24 records and 5 s. */
    public static final TlsLimits DEFAULT = new TlsLimits(16_384, 32, 1L << 24, 5_000_000_000L);

    public TlsLimits {
        if (handshakeBytesMax <= 0 || recordsWithoutDataMax <= 0 || recordsPerKeyMax <= 0 || idleNs <= 0) {
            throw new IllegalArgumentException(
                    "TLS limits must be positive: handshakeBytesMax " + handshakeBytesMax + ", recordsWithoutDataMax "
                            + recordsWithoutDataMax + ", recordsPerKeyMax " + recordsPerKeyMax + ", idleNs " + idleNs);
        }
    }
}
