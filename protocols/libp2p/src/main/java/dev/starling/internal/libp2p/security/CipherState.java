package dev.starling.internal.libp2p.security;

import dev.starling.internal.core.crypto.ChaCha20Poly1305;

/** The Noise CipherState: a key and its nonce counter (Noise §5.1). */
final class CipherState {
    /** The size of the authentication tag that encryption appends. */
    static final int TAG_BYTES = ChaCha20Poly1305.TAG_BYTES;

    static final byte[] NO_AD = {};

    private final ChaCha20Poly1305 aead;
    private final long messagesMax;
    private long n;

    /**
     * Creates the state for a new key.
     *
     * @param messagesMax the maximum number of messages; at most 2^63 − 1, well below the nonce 2^64 − 1 that Noise
     *     reserves
     */
    CipherState(byte[] key, long messagesMax) {
        aead = new ChaCha20Poly1305(key);
        this.messagesMax = messagesMax;
    }

    /** Encrypts {@code length} bytes of {@code in} into {@code out}, and returns the length including the tag. */
    int encryptWithAd(byte[] ad, byte[] in, int from, int length, byte[] out, int to) throws NoiseException {
        return aead.seal(nextNonce(), ad, in, from, length, out, to);
    }

    /**
     * Decrypts {@code length} bytes of {@code in}, including the tag, into {@code out}, and returns the length of the
     * plaintext.
     */
    int decryptWithAd(byte[] ad, byte[] in, int from, int length, byte[] out, int to) throws NoiseException {
        long nonce = nextNonce();
        int plain = aead.open(nonce, ad, in, from, length, out, to);
        if (plain < 0) {
            throw new NoiseException("bad-mac", "message " + nonce + " of " + length + " bytes failed authentication");
        }
        return plain;
    }

    private long nextNonce() throws NoiseException {
        if (n >= messagesMax) {
            throw new NoiseException(
                    "nonces-exhausted", "the key has reached its limit of " + n + " messages; open a new connection");
        }
        return n++;
    }
}
