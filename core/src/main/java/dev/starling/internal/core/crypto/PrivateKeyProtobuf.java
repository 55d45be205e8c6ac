package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.KeyType;
import dev.starling.internal.core.encoding.Varint;
import java.util.Locale;

/**
 * The codec for libp2p's {@code PrivateKey {1: type, 2: data}} message with an Ed25519 key. The data is the seed
 * followed by the public key (peer-ids, "Ed25519").
 */
final class PrivateKeyProtobuf {
    static final int TYPE_TAG = 0x08; // field 1, varint
    private static final int DATA_TAG = 0x12; // field 2, length-delimited
    private static final int KEY_BYTES = 32;
    private static final KeyType[] TYPES = KeyType.values();

    private PrivateKeyProtobuf() {}

    static Bytes encode(Identity identity) {
        return Bytes.concat(
                Bytes.of((byte) TYPE_TAG, (byte) KeyType.ED25519.ordinal(), (byte) DATA_TAG, (byte) (2 * KEY_BYTES)),
                identity.seed(),
                identity.publicKey());
    }

    static Identity decode(Bytes message) {
        byte[] in = message.backingArray();
        if (in.length < 4 || in[0] != TYPE_TAG || in[2] != DATA_TAG) {
            throw new IllegalArgumentException("not a secret key in any known format; expected a Starling"
                    + " identity file, PEM (PKCS #8) or a libp2p protobuf key");
        }
        KeyType type = in[1] >= 0 && in[1] < TYPES.length ? TYPES[in[1]] : null;
        if (type != KeyType.ED25519) {
            String kind = type == null ? "unknown (" + in[1] + ")" : type.name().toLowerCase(Locale.ROOT);
            throw new IllegalArgumentException("the key's type is " + kind + "; a Starling peer has an Ed25519 key");
        }
        long length = Varint.decode(in, 3, in.length);
        int at = 3 + Varint.length(length);
        // The legacy format repeats the public key.
        boolean repeated = length == 3 * KEY_BYTES;
        if (length != in.length - at || !(repeated || length == 2 * KEY_BYTES)) {
            throw new IllegalArgumentException("a libp2p Ed25519 key has 64 bytes (96 in the legacy format) and no"
                    + " trailing data; this one declares " + length + ", and " + (in.length - at) + " follow");
        }
        Identity identity = Identity.ofSeed(message.slice(at, at + KEY_BYTES));
        for (int i = at + KEY_BYTES; i < in.length; i += KEY_BYTES) {
            requireMatchingPublicKey(identity, message.slice(i, i + KEY_BYTES));
        }
        return identity;
    }

    /**
     * Checks that a public key stored with the secret key belongs to it. A mismatch means corruption, or an attempt to
     * give one key two ids.
     */
    static void requireMatchingPublicKey(Identity identity, Bytes publicKey) {
        if (!identity.publicKey().equals(publicKey)) {
            throw new IllegalArgumentException("it is damaged: its public key does not match its secret key");
        }
    }
}
