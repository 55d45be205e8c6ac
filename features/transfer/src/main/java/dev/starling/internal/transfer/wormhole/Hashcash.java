package dev.starling.internal.transfer.wormhole;

import dev.starling.internal.core.crypto.Hashes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** Hashcash stamps of version 1, the proof of work that a mailbox server may require. */
final class Hashcash {
    /** The highest difficulty that is accepted. It takes about a second on one core. */
    static final int BITS_MAX = 24;

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("yyMMdd").withZone(ZoneOffset.UTC);
    private static final int SALT_BYTES = 12;

    private Hashcash() {}

    /** Computes a stamp for a resource. */
    static String mint(int bits, String resource, long epochMs, RandomGenerator random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        String head = "1:" + bits + ":" + DAY.format(Instant.ofEpochMilli(epochMs)) + ":" + resource + "::"
                + Base64.getEncoder().encodeToString(salt) + ":";
        long count = 0;
        while (zeros(head + Long.toHexString(count)) < bits) {
            count++;
        }
        return head + Long.toHexString(count);
    }

    /** Returns whether a stamp is for this resource and has the required difficulty. */
    static boolean isValid(String stamp, int bits, String resource) {
        String[] parts = stamp.split(":", -1);
        return parts.length == 7 && parts[0].equals("1") && parts[3].equals(resource) && zeros(stamp) >= bits;
    }

    private static int zeros(String stamp) {
        int count = 0;
        for (byte one : Hashes.sha1(stamp.getBytes(StandardCharsets.UTF_8))) {
            if (one != 0) {
                return count + Integer.numberOfLeadingZeros(one & 0xff) - 24;
            }
            count += 8;
        }
        return count;
    }
}
