package dev.starling.identity;

/**
 * The libp2p key types, in the order of their numbers on the wire (libp2p specs, peer-ids). The constants are immutable
 * and thread-safe.
 */
public enum KeyType {
    /** RSA, type 0. The key data is a DER SubjectPublicKeyInfo. */
    RSA,
    /** Ed25519, type 1. The key data is the 32-byte public key. */
    ED25519,
    /** Secp256k1, type 2. The key data is the 33-byte compressed point. */
    SECP256K1,
    /** ECDSA, type 3. The key data is a DER SubjectPublicKeyInfo. */
    ECDSA
}
