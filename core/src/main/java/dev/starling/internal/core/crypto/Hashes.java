package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.security.DigestException;
import java.security.MessageDigest;
import org.bouncycastle.crypto.digests.Blake2bDigest;

/** Hash functions, HMAC and HKDF. The static methods are thread-safe. */
public final class Hashes {
    /** HKDF numbers its blocks with one byte (RFC 5869 §2.3). */
    private static final int HKDF_BYTES_MAX = 255 * Sha256.BYTES;

    private static final MessageDigest SHA_256 = JdkCrypto.digest("SHA-256");

    private Hashes() {}

    /**
     * A reusable SHA-256 hasher that allocates nothing per hash, for loops that hash thousands of inputs. This class is
     * not thread-safe.
     */
    public static final class Repeated {
        private final MessageDigest digest = JdkCrypto.digest("SHA-256");
        private final byte[] hash = new byte[32];

        /** Creates a hasher. */
        public Repeated() {}

        /** Returns the SHA-256 hash of {@code input}. The next call overwrites the returned array. */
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

    /** An incremental hasher for long input that arrives in pieces. This class is not thread-safe. */
    public static final class Running {
        private static final int PART_BYTES = 4 << 10;

        private final MessageDigest digest;

        private Running(MessageDigest digest) {
            this.digest = digest;
        }

        /** Creates a SHA-256 hasher. */
        public Running() {
            this(JdkCrypto.digest("SHA-256"));
        }

        /** Returns a SHA-1 hasher, as needed for BitTorrent pieces. */
        public static Running sha1() {
            return new Running(PieceDigests.newSha1());
        }

        /** Adds {@code length} bytes of {@code input}, starting at {@code offset}. */
        public void update(byte[] input, int offset, int length) {
            // Hash in small parts, because the JVM uses the processor's SHA instructions only after a method has been
            // called often.
            int end = offset + length;
            for (int at = offset; at < end; at += PART_BYTES) {
                digest.update(input, at, Math.min(PART_BYTES, end - at));
            }
        }

        /** Returns the hash of all input so far and resets the hasher. */
        public Bytes digest() {
            return Bytes.wrap(digest.digest());
        }
    }

    /** Returns the 32-byte SHA-256 hash of the concatenated {@code parts}. */
    public static byte[] sha256(byte[]... parts) {
        return digest(newSha256(), parts);
    }

    private static MessageDigest newSha256() {
        return JdkCrypto.copy(SHA_256);
    }

    /**
     * Returns the 20-byte SHA-1 hash of the concatenated {@code parts}. It exists for protocols that require it, such
     * as SRP's cache summaries. Never use it for security.
     */
    public static byte[] sha1(byte[]... parts) {
        return digest("SHA-1", parts);
    }

    /** Returns the 64-byte SHA-512 hash of the concatenated {@code parts}. */
    public static byte[] sha512(byte[]... parts) {
        return digest("SHA-512", parts);
    }

    /**
     * Returns the 16-byte MD5 hash of the concatenated {@code parts}. Use it only for STUN long-term keys (RFC 8489
     * §9.2.2).
     */
    public static byte[] md5(byte[]... parts) {
        return digest("MD5", parts);
    }

    /** Returns the 32-byte HMAC-SHA-256 (RFC 2104) of the concatenated {@code parts}. */
    public static byte[] hmacSha256(byte[] key, byte[]... parts) {
        byte[] fromJdk = DeferredBouncyCastle.isActive() ? JdkAlgorithms.hmacSha256(key, parts) : null;
        return fromJdk != null ? fromJdk : JdkDigest.hmac(newSha256(), key, parts);
    }

    /**
     * Derives a key with HKDF-SHA-256 and no salt (RFC 5869).
     *
     * @param info a label for the purpose of the derived key
     * @param length the length of the result in bytes, at most 8,160
     * @throws IllegalArgumentException if {@code length} is out of range
     */
    public static byte[] hkdfSha256(byte[] key, byte[] info, int length) {
        if (length < 0 || length > HKDF_BYTES_MAX) {
            throw new IllegalArgumentException("HKDF derives 0 to " + HKDF_BYTES_MAX + " bytes, not " + length);
        }
        return JdkDigest.hkdf(newSha256(), key, info, length);
    }

    /** Returns the 20-byte HMAC-SHA-1 of the concatenated {@code parts}. Use it only for STUN (RFC 8489 §14.5). */
    public static byte[] hmacSha1(byte[] key, byte[]... parts) {
        return JdkDigest.hmac(JdkCrypto.digest("SHA-1"), key, parts);
    }

    private static byte[] digest(String name, byte[]... parts) {
        return digest(JdkCrypto.digest(name), parts);
    }

    private static byte[] digest(MessageDigest digest, byte[]... parts) {
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    /**
     * Returns the unkeyed BLAKE2b hash (RFC 7693) of the concatenated {@code parts}.
     *
     * @param length the length of the hash in bytes, from 1 to 64
     */
    public static byte[] blake2b(int length, byte[]... parts) {
        BouncyCastle.initialize();
        Blake2bDigest digest = new Blake2bDigest(length * 8);
        for (byte[] part : parts) {
            digest.update(part, 0, part.length);
        }
        byte[] out = new byte[length];
        digest.doFinal(out, 0);
        return out;
    }
}
