package dev.starling.internal.core.crypto;

import java.security.MessageDigest;

/**
 * A running SHA-256 hash whose intermediate value can be read at any time, as handshake transcripts require. This class
 * is not thread-safe.
 */
public final class Sha256 {
    /** The length of a hash, in bytes. */
    public static final int BYTES = 32;

    private final MessageDigest digest = JdkCrypto.digest("SHA-256");

    /** Creates a hash of empty input. */
    public Sha256() {}

    /** Appends {@code data} to the input. */
    public void update(byte[] data) {
        digest.update(data);
    }

    /** Returns the hash of all input so far. More input may be added afterwards. */
    public byte[] currentDigest() {
        return JdkCrypto.copy(digest).digest();
    }
}
