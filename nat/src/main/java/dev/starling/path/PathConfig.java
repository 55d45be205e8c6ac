package dev.starling.path;

/**
 * The numbers of an attempt; times in nanoseconds.
 *
 * @param lookNs how long reflectors may take to answer
 * @param sampleNs the same for the sockets that show how ports are chosen
 * @param tryNs how long a way is looked for
 * @param settleNs how long after the last shot
 * @param askNs from one question to the other side's endpoint to the next
 * @param asks so many of them, then only one in eight: whoever has no answer by then needs a spray
 * @param shotNs from one shot to the next: port scans are what firewalls watch for, and 1,000 a second stay below it
 * @param blockShotNs the same where both sides choose from small blocks, which takes more of them
 * @param payBytes what is paid for the other side's datagrams every {@code askNs}; three times as much is more than it sends by then
 * @param messageNs how long the other side may take for a message
 */
public record PathConfig(
        long lookNs,
        long sampleNs,
        long tryNs,
        long settleNs,
        long askNs,
        int asks,
        long shotNs,
        long blockShotNs,
        int payBytes,
        long messageNs) {
    private static final long MS = 1_000_000L;

    /** The numbers of the NAT notes' measurements. */
    public static final PathConfig DEFAULT =
            new PathConfig(600 * MS, 400 * MS, 4_000 * MS, 1_000 * MS, 50 * MS, 8, MS, 4 * MS / 5, 1_100, 5_000 * MS);

    /** Checks the bounds. */
    public PathConfig {
        if (lookNs < 1 || sampleNs < 1 || tryNs < 1 || askNs < 1 || asks < 1 || messageNs < 1) {
            throw new IllegalArgumentException("an attempt has time");
        }
        if (payBytes < 1 || payBytes > PathMessage.PREPAID_BYTES) {
            throw new IllegalArgumentException("a payment has 1 to " + PathMessage.PREPAID_BYTES + " bytes");
        }
        if (shotNs < MS / 2 || blockShotNs < MS / 2) {
            throw new IllegalArgumentException("no more than 2,000 shots a second");
        }
    }
}
