package dev.starling.internal.libp2p.security;

import dev.starling.internal.core.crypto.X25519;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Noise HandshakeState for the XX pattern (Noise §5.3, §7.5). After its three messages, each side knows the other's
 * static key.
 */
public final class HandshakeState {
    /** The protocol name, which initializes the handshake hash. */
    static final String PROTOCOL_NAME = "Noise_XX_25519_ChaChaPoly_SHA256";

    private enum Token {
        E,
        S,
        EE,
        ES,
        SE
    }

    /** The tokens of each message. The initiator sends the first message. */
    private static final List<List<Token>> XX =
            List.of(List.of(Token.E), List.of(Token.E, Token.EE, Token.S, Token.ES), List.of(Token.S, Token.SE));

    private final SymmetricState symmetric = new SymmetricState(PROTOCOL_NAME);
    private final boolean initiator;
    private final byte[] staticSecret;
    private final byte[] staticPublic;
    private final byte[] ephemeralSecret;
    private byte @Nullable [] remoteStatic;
    private byte @Nullable [] remoteEphemeral;
    private int messages;

    /** Creates the state. Both secrets have 32 bytes, and the ephemeral one must be used for this handshake only. */
    public HandshakeState(boolean initiator, byte[] prologue, byte[] staticSecret, byte[] ephemeralSecret) {
        this(initiator, prologue, staticSecret, X25519.publicKey(staticSecret), ephemeralSecret);
    }

    /** Creates the state with a precomputed public static key. */
    HandshakeState(
            boolean initiator, byte[] prologue, byte[] staticSecret, byte[] staticPublic, byte[] ephemeralSecret) {
        this.initiator = initiator;
        this.staticSecret = staticSecret;
        this.staticPublic = staticPublic;
        this.ephemeralSecret = ephemeralSecret;
        symmetric.mixHash(prologue);
    }

    /** Returns whether all three messages have been exchanged. */
    boolean complete() {
        return messages == XX.size();
    }

    /** Returns our next handshake message, with the given payload. */
    public byte[] writeMessage(byte[] payload) throws NoiseException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(128 + payload.length);
        for (Token token : XX.get(messages)) {
            switch (token) {
                case E -> {
                    byte[] key = X25519.publicKey(ephemeralSecret);
                    out.writeBytes(key);
                    symmetric.mixHash(key);
                }
                case S -> out.writeBytes(symmetric.encryptAndHash(staticPublic));
                case EE, ES, SE -> mixDh(token);
            }
        }
        out.writeBytes(symmetric.encryptAndHash(payload));
        messages++;
        return out.toByteArray();
    }

    /** Processes the remote peer's next handshake message, and returns its payload. */
    public byte[] readMessage(byte[] message) throws NoiseException {
        int at = 0;
        for (Token token : XX.get(messages)) {
            switch (token) {
                case E -> {
                    remoteEphemeral = take(message, at, X25519.KEY_BYTES);
                    at += X25519.KEY_BYTES;
                    symmetric.mixHash(remoteEphemeral);
                }
                case S -> {
                    int length = X25519.KEY_BYTES + symmetric.overhead();
                    remoteStatic = symmetric.decryptAndHash(take(message, at, length));
                    at += length;
                }
                case EE, ES, SE -> mixDh(token);
            }
        }
        byte[] payload = symmetric.decryptAndHash(take(message, at, message.length - at));
        messages++;
        return payload;
    }

    private static byte[] take(byte[] message, int at, int length) throws NoiseException {
        if (length > message.length - at) {
            throw new NoiseException(
                    "frame-too-short", "the handshake message of " + message.length + " bytes is too short");
        }
        return Arrays.copyOfRange(message, at, at + length);
    }

    /**
     * Performs the Diffie-Hellman operation of a token. The token's first letter names the initiator's key, and the
     * second the responder's.
     */
    private void mixDh(Token token) throws NoiseException {
        boolean localStatic = token == (initiator ? Token.SE : Token.ES);
        boolean remoteIsStatic = token == (initiator ? Token.ES : Token.SE);
        byte[] remote = remoteIsStatic ? remoteStatic : remoteEphemeral;
        if (remote == null) {
            throw new IllegalStateException("the Noise handshake pattern uses a key before it is sent");
        }
        byte[] shared = new byte[X25519.KEY_BYTES];
        if (!X25519.agree(localStatic ? staticSecret : ephemeralSecret, remote, shared)) {
            throw new NoiseException("zero-dh", "the remote peer sent a public key of small order");
        }
        symmetric.mixKey(shared);
        Arrays.fill(shared, (byte) 0);
    }

    /** Returns the remote peer's static key, which must have been received. */
    byte[] remoteStatic() {
        if (remoteStatic == null) {
            throw new IllegalStateException("the remote static key has not been received yet");
        }
        return remoteStatic;
    }

    /** See {@link SymmetricState#split}. */
    CipherState[] split(long messagesMax) {
        return symmetric.split(messagesMax);
    }

    /** See {@link SymmetricState#handshakeHash}. */
    byte[] handshakeHash() {
        return symmetric.handshakeHash();
    }
}
