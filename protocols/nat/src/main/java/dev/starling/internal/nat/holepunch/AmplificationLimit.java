package dev.starling.internal.nat.holepunch;

/**
 * The anti-amplification limit for the address that the remote peer claims. Until it is validated, we send at most
 * three times as many bytes as that peer has sent (RFC 9000, section 8.1).
 *
 * <p>Our datagrams are counted with their IP and UDP headers, and the relayed messages without any. An attacker who
 * names a victim's address, even in collusion with the relay, must therefore send a third of what the victim receives.
 */
final class AmplificationLimit {
    private static final int FACTOR = 3;
    private static final int HEADERS_BYTES = 28;
    /** The size of a probe as its recipient sees it. */
    static final int PROBE_BYTES = PathCheck.BYTES + HEADERS_BYTES;

    private long creditBytes;

    /** Adds credit for bytes that the remote peer has sent over the relay. */
    void addCredit(int bytes) {
        creditBytes += (long) FACTOR * bytes;
    }

    /** Takes the credit for one probe. Returns false if there is not enough yet. */
    boolean take() {
        if (creditBytes < PROBE_BYTES) {
            return false;
        }
        creditBytes -= PROBE_BYTES;
        return true;
    }

    /** Returns the number of bytes that a peer must send to be allowed this many probes. */
    static int bytesRequiredFor(int probes) {
        return Math.ceilDiv(probes * PROBE_BYTES, FACTOR);
    }
}
