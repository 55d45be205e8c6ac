package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Hashes;
import java.util.random.RandomGenerator;

/**
 * A peer's Ed25519 key pair, from which its ids are derived. The secret key is a 32-byte seed, which only
 * {@link #seed()} exposes and {@link #toString()} never prints. {@link #ofSeed} restores an identity from it.
 *
 * <p>Two identities are equal if their public keys are equal. Instances are immutable and thread-safe.
 */
public final class Identity {
    private final byte[] seed;
    private final Bytes publicKey;

    private Identity(byte[] seed) {
        this.seed = seed;
        publicKey = Bytes.wrap(Ed25519.publicKey(seed));
    }

    /**
     * Generates a new identity.
     *
     * @param random the source of the key, which must be cryptographically strong outside simulations
     */
    public static Identity generate(RandomGenerator random) {
        byte[] seed = new byte[32];
        random.nextBytes(seed);
        return new Identity(seed);
    }

    /**
     * Restores an identity from its secret seed.
     *
     * @throws IllegalArgumentException if the seed is not 32 bytes long
     */
    public static Identity ofSeed(Bytes seed) {
        if (seed.length() != 32) {
            throw new IllegalArgumentException("an Ed25519 seed has 32 bytes, not " + seed.length());
        }
        return new Identity(seed.toArray());
    }

    /** Returns the 32-byte secret seed. Anyone who has it can impersonate this peer. */
    public Bytes seed() {
        return Bytes.of(seed);
    }

    /** Returns the 32-byte Ed25519 public key. */
    public Bytes publicKey() {
        return publicKey;
    }

    /** Returns the id used by the Stream Relay Protocol, which is the SHA-256 hash of the public key. */
    public Bytes srpId() {
        return Bytes.wrap(Hashes.sha256(publicKey.backingArray()));
    }

    /** Returns the libp2p peer id, which embeds the public key. */
    public PeerId peerId() {
        return PublicKey.ed25519(publicKey).peerId();
    }

    /** Signs {@code message} and returns the 64-byte Ed25519 signature. */
    public byte[] sign(byte[] message) {
        return Ed25519.sign(seed, publicKey.backingArray(), message);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Identity that && publicKey.equals(that.publicKey);
    }

    @Override
    public int hashCode() {
        return publicKey.hashCode();
    }

    @Override
    public String toString() {
        return "Identity[" + publicKey + "]";
    }
}
