package dev.starling.wormhole;

import dev.starling.identity.Hashes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** Stamps that cost some calculation, of version 1: a server can ask for one before it serves. */
final class Hashcash {
    /** A second or so of one processor; a server that wants more is not served. */
    static final int BITS_MAX = 24;

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("yyMMdd").withZone(ZoneOffset.UTC);
    private static final int SALT_BYTES = 12;

    private Hashcash() {}

    /** A stamp for this resource. */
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

    /** Whether a stamp is for this resource and has cost so much. */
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
