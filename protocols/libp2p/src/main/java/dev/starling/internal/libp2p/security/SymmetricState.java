package dev.starling.internal.libp2p.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.internal.core.crypto.Hashes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The Noise SymmetricState with SHA-256: the chaining key, the handshake hash and the current cipher (Noise §5.2). */
final class SymmetricState {
    private static final byte[] ONE = {1};
    private static final byte[] TWO = {2};

    private byte[] ck;
    private byte[] h;
    private @Nullable CipherState cipher;

    /**
     * Initializes the state. The protocol name must be exactly as long as a hash, so that it is used without hashing.
     */
    SymmetricState(String protocolName) {
        h = protocolName.getBytes(US_ASCII);
        if (h.length != 32) {
            throw new IllegalArgumentException(protocolName + " is not 32 bytes long");
        }
        ck = h;
    }

    void mixHash(byte[] data) {
        h = Hashes.sha256(h, data);
    }

    void mixKey(byte[] input) {
        byte[][] keys = hkdf(input);
        ck = keys[0];
        // A handshake key encrypts only two or three messages, so its nonce needs no lower limit.
        cipher = new CipherState(keys[1], Long.MAX_VALUE);
    }

    /** Encrypts and hashes {@code plaintext}. Before the first key is set, it is returned unchanged. */
    byte[] encryptAndHash(byte[] plaintext) throws NoiseException {
        byte[] out = plaintext;
        if (cipher != null) {
            out = new byte[plaintext.length + CipherState.TAG_BYTES];
            cipher.encryptWithAd(h, plaintext, 0, plaintext.length, out, 0);
        }
        mixHash(out);
        return out;
    }

    /** Decrypts and hashes {@code data}. Before the first key is set, it is returned unchanged. */
    byte[] decryptAndHash(byte[] data) throws NoiseException {
        byte[] out = data;
        if (cipher != null) {
            out = new byte[Math.max(0, data.length - CipherState.TAG_BYTES)];
            cipher.decryptWithAd(h, data, 0, data.length, out, 0);
        }
        mixHash(data);
        return out;
    }

    /** Returns the number of bytes that {@link #encryptAndHash} currently adds. */
    int overhead() {
        return cipher == null ? 0 : CipherState.TAG_BYTES;
    }

    /** Returns the ciphers of both directions, initiator to responder first. */
    CipherState[] split(long messagesMax) {
        byte[][] keys = hkdf(CipherState.NO_AD);
        return new CipherState[] {new CipherState(keys[0], messagesMax), new CipherState(keys[1], messagesMax)};
    }

    /** Returns the handshake hash. After the handshake it is the same on both sides and unique to this session. */
    byte[] handshakeHash() {
        return h.clone();
    }

    /** Computes HKDF with two outputs (Noise §4.3). */
    private byte[][] hkdf(byte[] input) {
        byte[] temp = Hashes.hmacSha256(ck, input);
        byte[] first = Hashes.hmacSha256(temp, ONE);
        byte[] second = Hashes.hmacSha256(temp, first, TWO);
        Arrays.fill(temp, (byte) 0);
        return new byte[][] {first, second};
    }
}
