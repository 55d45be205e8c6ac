package dev.starling.internal.spaces.keys;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.AesGcm;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Encrypts a numbered series of messages with a key that is derived for that series. Each message also has four random bytes in its nonce,
 * because a cloned virtual machine would use a number twice. This class is not thread-safe.
 */
public final class Seal {
    private static final byte[] NO_DATA = new byte[0];

    private final AesGcm cipher;

    /** @param series the id of a feed, or other bytes that no second series has */
    public Seal(Bytes key, Bytes series) {
        byte[] derived = Keyring.derive(key, "seal", series, AesGcm.KEY_BYTES + AesGcm.IV_BYTES);
        cipher = new AesGcm(
                Arrays.copyOf(derived, AesGcm.KEY_BYTES),
                Arrays.copyOfRange(derived, AesGcm.KEY_BYTES, derived.length));
    }

    /** Returns the prefix, followed by the encrypted message. */
    public Bytes seal(int number, Bytes prefix, byte[] message, RandomGenerator random) {
        int salt = random.nextInt();
        int start = prefix.length() + Integer.BYTES;
        byte[] sealed = Arrays.copyOf(prefix.backingArray(), start + message.length + AesGcm.TAG_BYTES);
        ByteBuffer.wrap(sealed).putInt(prefix.length(), salt);
        cipher.seal(nonce(number, salt), NO_DATA, 0, 0, message, 0, message.length, sealed, start);
        return Bytes.wrap(sealed);
    }

    /** Returns the message that follows a prefix, or empty if it is not authentic. */
    public Optional<byte[]> open(int number, Bytes sealed, int prefixBytes) {
        int start = prefixBytes + Integer.BYTES;
        int length = sealed.length() - start;
        if (length < AesGcm.TAG_BYTES) {
            return Optional.empty();
        }
        byte[] all = sealed.backingArray();
        byte[] message = new byte[length - AesGcm.TAG_BYTES];
        long nonce = nonce(number, ByteBuffer.wrap(all).getInt(prefixBytes));
        return cipher.open(nonce, NO_DATA, 0, 0, all, start, length, message, 0) < 0
                ? Optional.empty()
                : Optional.of(message);
    }

    /** Frees the cipher's tables until the next message. */
    public void release() {
        cipher.releaseCipher();
    }

    private static long nonce(int number, int salt) {
        return (long) number << Integer.SIZE | Integer.toUnsignedLong(salt);
    }
}
