package dev.starling.identity;

import dev.starling.core.Bytes;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.bouncycastle.crypto.digests.Blake2bDigest;

/** Hash functions. Each call is independent; safe from any thread. */
public final class Hashes {
    private static final int HMAC_BLOCK_BYTES = 64;
    private static final byte INNER_PAD = 0x36;
    private static final byte OUTER_PAD = 0x5c;

    private static final MessageDigest SHA_256 = digest("SHA-256");

    private Hashes() {}

    /** One SHA-256 after another over inputs of one thread, for searches that try thousands. */
    public static final class Repeated {
        private final MessageDigest digest = digest("SHA-256");
        private final byte[] hash = new byte[32];

        /** For one thread at a time. */
        public Repeated() {}

        /** The hash of these bytes; holds until the next call. */
        public byte[] sha256(byte[] input) {
            digest.update(input);
            try {
                digest.digest(hash, 0, hash.length);
            } catch (DigestException tooShort) {
                throw new IllegalStateException(tooShort);
            }
            return hash;
        }
    }

    /** One hash over a long input that comes in pieces; for one thread at a time. */
    public static final class Running {
        private static final int PART_BYTES = 4 << 10;

        private final MessageDigest digest;

        private Running(String name) {
            digest = digest(name);
        }

        /** SHA-256. */
        public Running() {
            this("SHA-256");
        }

        /** SHA-1, by which BitTorrent's pieces are known. */
        public static Running sha1() {
            return new Running("SHA-1");
        }

        public void update(byte[] input, int offset, int length) {
            // In small parts: the JVM takes the processor's own instructions only once a method has been called often.
            int end = offset + length;
            for (int at = offset; at < end; at += PART_BYTES) {
                digest.update(input, at, Math.min(PART_BYTES, end - at));
            }
        }

        /** The hash of all of it; then it begins anew. */
        public Bytes end() {
            return Bytes.wrap(digest.digest());
        }
    }

    /** SHA-256 over the concatenation of {@code parts}; 32 bytes. */
    public static byte[] sha256(byte[]... parts) {
        return digest(newSha256(), parts);
    }

    private static MessageDigest newSha256() {
        try {
            // Looking for who provides it takes longer than the hash of an id.
            return (MessageDigest) SHA_256.clone();
        } catch (CloneNotSupportedException otherProvider) {
            return digest("SHA-256");
        }
    }

    /** SHA-1 over the concatenation of {@code parts}; 20 bytes. For SRP's cache summaries only, never for security. */
    public static byte[] sha1(byte[]... parts) {
        return digest("SHA-1", parts);
    }

    /** SHA-512 over the concatenation of {@code parts}; 64 bytes. */
    public static byte[] sha512(byte[]... parts) {
        return digest("SHA-512", parts);
    }

    /** MD5 over the concatenation of {@code parts}; 16 bytes. For the long-term keys of STUN (RFC 8489 §9.2.2) only. */
    public static byte[] md5(byte[]... parts) {
        return digest("MD5", parts);
    }

    /** HMAC-SHA-256 (RFC 2104) under {@code key} over the concatenation of {@code parts}; 32 bytes. */
    public static byte[] hmacSha256(byte[] key, byte[]... parts) {
        return hmac(newSha256(), key, parts);
    }

    /** HKDF with SHA-256 and no salt (RFC 5869): {@code length} bytes, at most 8,160, for the purpose that {@code info} names. */
    public static byte[] hkdfSha256(byte[] key, byte[] info, int length) {
        byte[] extracted = hmacSha256(new byte[0], key);
        byte[] out = new byte[length];
        byte[] block = new byte[0];
        for (int at = 0, number = 1; at < length; at += block.length, number++) {
            block = hmacSha256(extracted, block, info, new byte[] {(byte) number});
            System.arraycopy(block, 0, out, at, Math.min(block.length, length - at));
        }
        return out;
    }

    /** HMAC-SHA-1 under {@code key} over the concatenation of {@code parts}; 20 bytes. For STUN (RFC 8489 §14.5) only. */
    public static byte[] hmacSha1(byte[] key, byte[]... parts) {
        return hmac(digest("SHA-1"), key, parts);
    }

    private static byte[] hmac(MessageDigest hash, byte[] key, byte[]... parts) {
        // By the JDK's digest, which uses the processor's instructions for it.
        byte[] inner = new byte[HMAC_BLOCK_BYTES];
        byte[] outer = new byte[HMAC_BLOCK_BYTES];
        byte[] shortKey = key.length > HMAC_BLOCK_BYTES ? digest(hash, key) : key;
        System.arraycopy(shortKey, 0, inner, 0, shortKey.length);
        System.arraycopy(shortKey, 0, outer, 0, shortKey.length);
        for (int i = 0; i < HMAC_BLOCK_BYTES; i++) {
            inner[i] ^= INNER_PAD;
            outer[i] ^= OUTER_PAD;
        }
        byte[][] all = new byte[1 + parts.length][];
        all[0] = inner;
        System.arraycopy(parts, 0, all, 1, parts.length);
        return digest(hash, outer, digest(hash, all));
    }

    private static MessageDigest digest(String name) {
        try {
            return MessageDigest.getInstance(name);
        } catch (NoSuchAlgorithmException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    private static byte[] digest(String name, byte[]... parts) {
        return digest(digest(name), parts);
    }

    private static byte[] digest(MessageDigest digest, byte[]... parts) {
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    /** Unkeyed BLAKE2b (RFC 7693) with {@code length} bytes of output (1…64) over the concatenation of {@code parts}. */
    public static byte[] blake2b(int length, byte[]... parts) {
        Blake2bDigest digest = new Blake2bDigest(length * 8);
        for (byte[] part : parts) {
            digest.update(part, 0, part.length);
        }
        byte[] out = new byte[length];
        digest.doFinal(out, 0);
        return out;
    }
}
