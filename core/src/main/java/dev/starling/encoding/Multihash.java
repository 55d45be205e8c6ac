package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.Varint;
import org.jspecify.annotations.Nullable;

/**
 * A self-describing hash (multiformats multihash): the code of a hash function and a digest. The binary form is the
 * code and the digest length as varints, followed by the digest.
 *
 * <p>Unknown codes are preserved. For known codes, the digest length is checked. This class does not compute hashes.
 * Instances are immutable and thread-safe.
 *
 * @param code the hash function's code in the multicodec table
 * @param digest the digest of at most {@link #DIGEST_BYTES_MAX} bytes, or the data itself for {@link #IDENTITY}
 */
public record Multihash(long code, Bytes digest) {
    /** The code of the identity function, whose digest is the data itself. */
    public static final long IDENTITY = 0x00;
    /** The code of SHA-1. */
    public static final long SHA1 = 0x11;
    /** The code of SHA-256. */
    public static final long SHA2_256 = 0x12;
    /** The code of SHA-512. */
    public static final long SHA2_512 = 0x13;
    /** The code of BLAKE2b with a 256-bit digest. */
    public static final long BLAKE2B_256 = 0xb220;

    /**
     * The maximum digest length in bytes. It is twice the longest digest in use, and leaves room for small identity
     * data.
     */
    public static final int DIGEST_BYTES_MAX = 128;

    /**
     * Creates a multihash.
     *
     * @throws IllegalArgumentException if the code is negative or the digest is too long for the hash function
     */
    public Multihash {
        if (code < 0) {
            throw new IllegalArgumentException("a multihash code must not be negative: " + code);
        }
        // The specification allows truncated digests, so only the maximum is checked.
        int max = digestBytesMax(code);
        if (digest.length() > max) {
            throw new IllegalArgumentException(
                    "a multihash digest of " + name(code) + " has at most " + max + " bytes, not " + digest.length());
        }
    }

    /**
     * Returns the identity multihash, whose digest is {@code data} itself.
     *
     * @throws IllegalArgumentException if the data is longer than {@link #DIGEST_BYTES_MAX} bytes
     */
    public static Multihash identity(Bytes data) {
        return new Multihash(IDENTITY, data);
    }

    /**
     * Wraps a SHA-256 digest that the caller has computed.
     *
     * @throws IllegalArgumentException if the digest is longer than 32 bytes
     */
    public static Multihash sha2_256(Bytes digest) {
        return new Multihash(SHA2_256, digest);
    }

    /**
     * Decodes the binary form of a multihash.
     *
     * @throws IllegalArgumentException if it is malformed, is too long, or has trailing bytes
     */
    public static Multihash of(Bytes binary) {
        Multihash hash = decode(binary.backingArray(), 0, binary.length());
        if (hash.length() != binary.length()) {
            throw new IllegalArgumentException("a multihash of " + hash.length() + " bytes is followed by "
                    + (binary.length() - hash.length()) + " extra bytes");
        }
        return hash;
    }

    /**
     * Decodes the multihash that starts at index {@code from} and ends at or before index {@code to}. The result's
     * {@link #length} is the number of bytes consumed.
     *
     * @throws IllegalArgumentException if it is malformed or too long
     */
    public static Multihash decode(byte[] in, int from, int to) {
        long code = Varint.decode(in, from, to);
        int at = from + Varint.length(code);
        long length = Varint.decode(in, at, to);
        at += Varint.length(length);
        if (length > to - at) {
            throw new IllegalArgumentException(
                    "a multihash digest of " + length + " bytes is cut off after " + (to - at) + " bytes");
        }
        return new Multihash(code, Bytes.of(in, at, (int) length));
    }

    /**
     * Parses base58btc without a multibase prefix, the text form of version 0 CIDs and of peer ids.
     *
     * @throws IllegalArgumentException if the text is not a multihash in base58btc
     */
    public static Multihash ofBase58(String text) {
        return of(Multibase.BASE58_BTC.decodeDigits(text));
    }

    /** Returns the binary form. */
    public Bytes bytes() {
        byte[] out = new byte[length()];
        int at = Varint.encode(code, out, 0);
        at = Varint.encode(digest.length(), out, at);
        System.arraycopy(digest.backingArray(), 0, out, at, digest.length());
        return Bytes.wrap(out);
    }

    /** Returns the length of the binary form, in bytes. */
    public int length() {
        return Varint.length(code) + Varint.length(digest.length()) + digest.length();
    }

    /** Returns the binary form in base58btc, without a multibase prefix. */
    public String base58() {
        return Multibase.BASE58_BTC.encodeDigits(bytes());
    }

    /** Returns the hash function's name in the multicodec table, or its code in hexadecimal if it is unknown. */
    public String name() {
        return name(code);
    }

    private static String name(long code) {
        HashFunction known = HashFunction.of(code);
        return known == null ? "0x" + Long.toHexString(code) : known.label;
    }

    private static int digestBytesMax(long code) {
        HashFunction known = HashFunction.of(code);
        return known == null ? DIGEST_BYTES_MAX : known.digestBytes;
    }

    @Override
    public String toString() {
        return name() + ":" + digest.hex();
    }

    /** The hash functions whose names and digest lengths are known. */
    private enum HashFunction {
        IDENTITY_DATA(IDENTITY, "identity", DIGEST_BYTES_MAX),
        SHA1_160(SHA1, "sha1", 20),
        SHA2_256_BITS(SHA2_256, "sha2-256", 32),
        SHA2_512_BITS(SHA2_512, "sha2-512", 64),
        BLAKE2B_256_BITS(BLAKE2B_256, "blake2b-256", 32);

        private static final HashFunction[] ALL = values();

        private final long code;
        private final String label;
        private final int digestBytes;

        HashFunction(long code, String label, int digestBytes) {
            this.code = code;
            this.label = label;
            this.digestBytes = digestBytes;
        }

        static @Nullable HashFunction of(long code) {
            for (HashFunction function : ALL) {
                if (function.code == code) {
                    return function;
                }
            }
            return null;
        }
    }
}
