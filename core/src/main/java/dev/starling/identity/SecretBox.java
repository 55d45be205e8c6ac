package dev.starling.identity;

import java.security.MessageDigest;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.jspecify.annotations.Nullable;

/**
 * Encryption under a key that both sides have, byte for byte NaCl's {@code crypto_secretbox} (XSalsa20-Poly1305) with the nonce
 * before it. For one thread at a time.
 */
public final class SecretBox {
    public static final int KEY_BYTES = 32;
    public static final int NONCE_BYTES = 24;
    /** How many bytes a box is longer than its message: the nonce and the authenticator. */
    public static final int OVERHEAD = 40;

    private static final int TAG_BYTES = 16;

    private final KeyParameter key;
    private final XSalsa20Engine cipher = new XSalsa20Engine();

    /**
     * Under this key, which is copied.
     *
     * @throws IllegalArgumentException when it has not {@link #KEY_BYTES} bytes
     */
    public SecretBox(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("a key has " + KEY_BYTES + " bytes, not " + key.length);
        }
        this.key = new KeyParameter(key);
    }

    /** Seals a message with a nonce that has not been used under this key and never will be again. */
    public byte[] seal(byte[] nonce, byte[] message) {
        byte[] box = new byte[OVERHEAD + message.length];
        seal(nonce, message, 0, message.length, box, 0);
        return box;
    }

    /** The same, of a part of an array into another one; returns how many bytes it has written. */
    public int seal(byte[] nonce, byte[] in, int from, int length, byte[] out, int to) {
        Poly1305 mac = begin(nonce);
        System.arraycopy(nonce, 0, out, to, NONCE_BYTES);
        cipher.processBytes(in, from, length, out, to + OVERHEAD);
        mac.update(out, to + OVERHEAD, length);
        mac.doFinal(out, to + NONCE_BYTES);
        return OVERHEAD + length;
    }

    /** The message in a box; null when it was not sealed under this key or has been altered. */
    public byte @Nullable [] open(byte[] box) {
        return open(box, 0, box.length);
    }

    /** The same, of a part of an array. */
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

    /** The stream cipher at the start of its key stream. */
    static XSalsa20Engine cipher(byte[] key, byte[] nonce) {
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(key), nonce));
        return cipher;
    }

    /** The one-time authenticator, keyed with the first 32 bytes of the key stream; the message takes what follows. */
    static Poly1305 mac(XSalsa20Engine cipher) {
        byte[] key = new byte[32];
        cipher.processBytes(key, 0, key.length, key, 0);
        Poly1305 mac = new Poly1305();
        mac.init(new KeyParameter(key));
        return mac;
    }
}
