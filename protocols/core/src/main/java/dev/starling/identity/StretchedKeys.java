package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.identity.simulation.ResultCache;
import java.security.DigestException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Derives keys from secrets that may be guessable, with PBKDF2-HMAC-SHA-256 (RFC 8018 §5.2) and 100,000 iterations. A
 * derivation takes tens of milliseconds, so the process remembers recent results. This class is thread-safe.
 */
public final class StretchedKeys {
    private static final int ITERATIONS = 100_000;
    private static final int KEY_BYTES = 32;
    private static final int BLOCK_BYTES = 64;
    private static final byte[] FIRST_BLOCK = {0, 0, 0, 1};
    private static final ResultCache<Bytes> RECENT = new ResultCache<>(16_384);

    private StretchedKeys() {}

    /**
     * Returns the 32-byte key for a secret.
     *
     * @param salt a text that names the purpose of the key and the thing that it protects
     */
    public static Bytes derive(String secret, String salt) {
        byte[] password = Bytes.utf8(secret).backingArray();
        byte[] saltBytes = Bytes.utf8(salt).backingArray();
        Bytes inputs = Bytes.wrap(Hashes.sha256(Hashes.sha256(password), saltBytes));
        return RECENT.get(inputs, () -> pbkdf2(password, saltBytes));
    }

    /** Hashes each padded key only once, on the JDK's SHA-256, which uses the processor's SHA instructions. */
    private static Bytes pbkdf2(byte[] password, byte[] salt) {
        MessageDigest inner = keyed(password, 0x36);
        MessageDigest outer = keyed(password, 0x5c);
        byte[] mac = new byte[KEY_BYTES];
        byte[] key = new byte[KEY_BYTES];
        byte[] input = Bytes.concat(Bytes.wrap(salt), Bytes.wrap(FIRST_BLOCK)).backingArray();
        for (int i = 0; i < ITERATIONS; i++) {
            finishCopy(inner, input, mac);
            finishCopy(outer, mac, mac);
            input = mac;
            for (int at = 0; at < KEY_BYTES; at++) {
                key[at] ^= mac[at];
            }
        }
        return Bytes.wrap(key);
    }

    /** Returns a hash that has absorbed the padded key of HMAC (RFC 2104 §2). */
    private static MessageDigest keyed(byte[] password, int pad) {
        byte[] block = Arrays.copyOf(password.length > BLOCK_BYTES ? Hashes.sha256(password) : password, BLOCK_BYTES);
        for (int at = 0; at < BLOCK_BYTES; at++) {
            block[at] ^= (byte) pad;
        }
        try {
            // The JDK's own implementation can always be cloned.
            MessageDigest hash = MessageDigest.getInstance("SHA-256", "SUN");
            hash.update(block);
            return hash;
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    private static void finishCopy(MessageDigest keyed, byte[] input, byte[] out) {
        try {
            MessageDigest hash = (MessageDigest) keyed.clone();
            hash.update(input);
            hash.digest(out, 0, KEY_BYTES);
        } catch (CloneNotSupportedException | DigestException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
