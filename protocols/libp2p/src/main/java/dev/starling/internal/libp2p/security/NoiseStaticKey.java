package dev.starling.internal.libp2p.security;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.core.crypto.simulation.HandshakeSecrets;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A Noise static key pair, signed with the host's identity key (libp2p specs, noise, r5, "Static Key Authentication").
 * This class is immutable.
 *
 * <p>The specification lets a host use one static key for all handshakes of a process run, which saves a key generation
 * and a signature per handshake. Forward secrecy relies on the ephemeral keys and on this key being discarded at exit.
 */
public final class NoiseStaticKey {
    private final byte[] secret;
    private final byte[] publicKey;
    private final NoiseHandshakePayload proof;

    private NoiseStaticKey(byte[] secret, Identity identity) {
        this.secret = secret;
        publicKey = X25519.publicKey(secret);
        proof = NoiseHandshakePayload.of(identity, publicKey, List.of());
    }

    /**
     * Generates a static key for {@code identity}.
     *
     * @param random a cryptographically secure generator
     */
    public static NoiseStaticKey make(Identity identity, RandomGenerator random) {
        return new NoiseStaticKey(HandshakeSecrets.draw(random), identity);
    }

    byte[] secret() {
        return secret;
    }

    byte[] publicKey() {
        return publicKey;
    }

    /** Returns the handshake payload that authenticates this key and lists the given multiplexers. */
    NoiseHandshakePayload payload(List<String> muxers) {
        return proof.with(muxers);
    }

    /** Returns a description that omits the secret key. */
    @Override
    public String toString() {
        return "NoiseStaticKey[" + Bytes.wrap(publicKey) + "]";
    }
}
