package dev.starling.internal.quic.crypto;

/**
 * The limits on the use of an AEAD (RFC 9001 §6.6), in packets.
 *
 * @param update the number of packets after which a key is updated
 * @param confidentiality the number of packets after which the connection closes if the key could not be updated
 * @param integrity the number of forged packets that a connection tolerates
 */
public record AeadLimits(long update, long confidentiality, long integrity) {
    /** The stricter limit of the two cipher suites in each case, with a reserve for the packets that close the connection. */
    public static final AeadLimits DEFAULT = new AeadLimits(1L << 22, (1L << 23) - 1024, 1L << 36);
}
