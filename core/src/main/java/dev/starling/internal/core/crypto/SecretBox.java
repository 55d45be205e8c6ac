package dev.starling.internal.core.crypto;

import java.security.MessageDigest;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.jspecify.annotations.Nullable;

/**
 * Symmetric authenticated encryption that is byte-compatible with NaCl's {@code crypto_secretbox} (XSalsa20-Poly1305),
 * with the nonce prepended to each box. This class is not thread-safe.
 */
public final class SecretBox {
    static {
        BouncyCastle.initialize();
    }

    /** The length of a key, in bytes. */
    public static final int KEY_BYTES = 32;
    /** The length of a nonce, in bytes. */
    public static final int NONCE_BYTES = 24;
    /** The number of bytes that a box adds to its message: the nonce and the authentication tag. */
    public static final int OVERHEAD = 40;

    private static final int TAG_BYTES = 16;

    private final KeyParameter key;
    private final XSalsa20Engine cipher = new XSalsa20Engine();

    /**
     * Creates a cipher with a copy of the given key.
     *
     * @throws IllegalArgumentException if the key is not {@link #KEY_BYTES} bytes long
     */
    public SecretBox(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("a SecretBox key must have " + KEY_BYTES + " bytes, not " + key.length);
        }
        this.key = new KeyParameter(key);
    }

    /**
     * Encrypts a message and returns the box.
     *
     * @param nonce {@link #NONCE_BYTES} bytes that are used only once with this key
     */
    public byte[] seal(byte[] nonce, byte[] message) {
        byte[] box = new byte[OVERHEAD + message.length];
        seal(nonce, message, 0, message.length, box, 0);
        return box;
    }

    /**
     * Encrypts {@code length} bytes of {@code in}, starting at index {@code from}, and writes the box to a different
     * array {@code out} at index {@code to}.
     *
     * @param nonce {@link #NONCE_BYTES} bytes that are used only once with this key
     * @return the number of bytes written, {@code OVERHEAD + length}
     */
    public int seal(byte[] nonce, byte[] in, int from, int length, byte[] out, int to) {
        Poly1305 mac = begin(nonce);
        System.arraycopy(nonce, 0, out, to, NONCE_BYTES);
        cipher.processBytes(in, from, length, out, to + OVERHEAD);
        mac.update(out, to + OVERHEAD, length);
        mac.doFinal(out, to + NONCE_BYTES);
        return OVERHEAD + length;
    }

    /** Decrypts a box. Returns null if it was encrypted with another key or has been modified. */
    public byte @Nullable [] open(byte[] box) {
        return open(box, 0, box.length);
    }

    /**
     * Decrypts the box of {@code length} bytes that starts at index {@code from}. Returns null if it was encrypted with
     * another key or has been modified.
     */
    public byte @Nullable [] open(byte[] in, int from, int length) {
        if (length < OVERHEAD) {
            return null;
        }
        byte[] nonce = new byte[NONCE_BYTES];
        System.arraycopy(in, from, nonce, 0, NONCE_BYTES);
        Poly1305 mac = begin(nonce);
        mac.update(in, from + OVERHEAD, length - OVERHEAD);
        byte[] expected = new byte[TAG_BYTES];
        mac.doFinal(expected, 0);
        byte[] found = new byte[TAG_BYTES];
        System.arraycopy(in, from + NONCE_BYTES, found, 0, TAG_BYTES);
        if (!MessageDigest.isEqual(expected, found)) {
            return null;
        }
        byte[] message = new byte[length - OVERHEAD];
        cipher.processBytes(in, from + OVERHEAD, message.length, message, 0);
        return message;
    }

    private Poly1305 begin(byte[] nonce) {
        cipher.init(true, new ParametersWithIV(key, nonce));
        return mac(cipher);
    }

    /** Returns the stream cipher at the start of its key stream. */
    static XSalsa20Engine cipher(byte[] key, byte[] nonce) {
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(key), nonce));
        return cipher;
    }

    /**
     * Returns a Poly1305 instance keyed with the first 32 bytes of the key stream. The message uses the rest of the
     * stream.
     */
    static Poly1305 mac(XSalsa20Engine cipher) {
        byte[] key = new byte[32];
        cipher.processBytes(key, 0, key.length, key, 0);
        Poly1305 mac = new Poly1305();
        mac.init(new KeyParameter(key));
        return mac;
    }
}
