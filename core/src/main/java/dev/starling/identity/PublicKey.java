package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.Rsa;
import dev.starling.internal.core.encoding.Varint;

/**
 * A libp2p public key (libp2p specs, peer-ids). It is encoded as the protobuf message {@code {1: type, 2: data}}, in a
 * single deterministic form. Instances are immutable and thread-safe.
 *
 * @param type the key type
 * @param data the key in the format of its type, at most {@link #DATA_BYTES_MAX} bytes
 */
public record PublicKey(KeyType type, Bytes data) {
    /** The maximum length of the key data in bytes. An 8192-bit RSA key has about 1,060 bytes. */
    public static final int DATA_BYTES_MAX = 2048;

    private static final int TYPE_TAG = 0x08; // field 1, varint
    private static final int DATA_TAG = 0x12; // field 2, length-delimited
    private static final KeyType[] TYPES = KeyType.values();

    /**
     * Creates a public key.
     *
     * @throws IllegalArgumentException if the data is too long, or an Ed25519 key is not 32 bytes long
     */
    public PublicKey {
        if (data.length() > DATA_BYTES_MAX || (type == KeyType.ED25519 && data.length() != 32)) {
            throw new IllegalArgumentException(
                    "invalid length for a public key of type " + type + ": " + data.length() + " bytes");
        }
    }

    /**
     * Wraps a raw Ed25519 public key.
     *
     * @throws IllegalArgumentException if the key is not 32 bytes long
     */
    public static PublicKey ed25519(Bytes key) {
        return new PublicKey(KeyType.ED25519, key);
    }

    /**
     * Decodes the protobuf message. Only the deterministic encoding is accepted, because the peer id is its hash.
     *
     * @throws IllegalArgumentException if the message is malformed, is too long or has an unknown key type
     */
    public static PublicKey of(Bytes encoded) {
        byte[] in = encoded.backingArray();
        if (in.length < 4 || in[0] != TYPE_TAG || in[2] != DATA_TAG || in[1] < 0 || in[1] >= TYPES.length) {
            throw new IllegalArgumentException("not an encoded public key: " + encoded
                    + "; for a raw key, such as that of Identity.publicKey, call PublicKey.ed25519");
        }
        long length = Varint.decode(in, 3, in.length);
        int at = 3 + Varint.length(length);
        if (length != in.length - at) {
            throw new IllegalArgumentException(
                    "a public key declares " + length + " bytes of data but " + (in.length - at) + " follow");
        }
        return new PublicKey(TYPES[in[1]], encoded.slice(at, in.length));
    }

    /** Returns the protobuf encoding. */
    public Bytes encoded() {
        int length = data.length();
        byte[] out = new byte[3 + Varint.length(length) + length];
        out[0] = TYPE_TAG;
        out[1] = (byte) type.ordinal();
        out[2] = DATA_TAG;
        int at = Varint.encode(length, out, 3);
        System.arraycopy(data.backingArray(), 0, out, at, length);
        return Bytes.wrap(out);
    }

    /** Returns the id of the peer that owns this key. */
    public PeerId peerId() {
        Bytes encoded = encoded();
        return PeerId.of(
                encoded.length() <= PeerId.INLINE_KEY_BYTES_MAX
                        ? Multihash.identity(encoded)
                        : Multihash.sha2_256(Bytes.wrap(Hashes.sha256(encoded.backingArray()))));
    }

    /**
     * Returns whether {@code signature} is a valid signature of {@code message} by this key. The algorithm depends on
     * the key type: Ed25519 (RFC 8032); RSA PKCS #1 v1.5 with SHA-256 and 2048 to 8192 bits; or ECDSA with SHA-256 and
     * DER signatures on P-256, P-384, P-521 or secp256k1. Returns false for malformed input, and never throws.
     */
    public boolean verify(byte[] message, byte[] signature) {
        return Signatures.verify(type, data, message, signature);
    }

    /**
     * Returns a human-readable explanation of why {@link #verify} returned false.
     *
     * @param what a description of the data that was verified, such as "the static key"
     */
    public String explainVerifyFailure(String what) {
        String refusal = type == KeyType.RSA ? Rsa.rejectionReason(data) : "";
        return refusal.isEmpty()
                ? what + " is not signed by " + peerId()
                : "the RSA key of " + peerId() + " is not accepted: " + refusal;
    }
}
