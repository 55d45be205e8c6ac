package dev.starling.path;

/**
 * What may go to where the other side says that it is, before anything has come from there: three times as much as the other side itself has
 * sent (RFC 9000, section 8.1). Datagrams are counted with the headers of IP and UDP, what has come over the relay without any. So whoever
 * names somebody else's address, be it together with the relay, spends a third of what arrives there.
 */
final class Allowance {
    private static final int TIMES = 3;
    private static final int HEADERS_BYTES = 28;
    /** What a shot costs whoever receives it. */
    static final int SHOT_BYTES = PathCheck.BYTES + HEADERS_BYTES;

    private long left;

    /** The other side has said something over the relay. */
    void paid(int bytes) {
        left += (long) TIMES * bytes;
    }

    /** Takes what a datagram costs; false where it may not be sent yet. */
    boolean take() {
        if (left < SHOT_BYTES) {
            return false;
        }
        left -= SHOT_BYTES;
        return true;
    }

    /** How much has to be sent for so many datagrams. */
    static int price(int shots) {
        return Math.ceilDiv(shots * SHOT_BYTES, TIMES);
    }
}
