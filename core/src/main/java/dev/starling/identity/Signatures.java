package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Ecdsa;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.Rsa;

/** Verifies signatures for all libp2p key types (libp2p specs, peer-ids). Malformed input fails verification. */
final class Signatures {
    private Signatures() {}

    /**
     * Verifies a signature. Each key has only one accepted encoding, because the peer id is a hash of it and a second
     * encoding would give the key a second id.
     */
    static boolean verify(KeyType type, Bytes key, byte[] message, byte[] signature) {
        return switch (type) {
            case ED25519 -> Ed25519.verify(key.backingArray(), message, signature);
            case RSA -> Rsa.verify(key, message, signature);
            case ECDSA ->
                Ecdsa.P256.verify(key, message, signature)
                        || Ecdsa.P384.verify(key, message, signature)
                        || Ecdsa.P521.verify(key, message, signature);
            case SECP256K1 -> Ecdsa.SECP256K1.verify(key, message, signature);
        };
    }
}
