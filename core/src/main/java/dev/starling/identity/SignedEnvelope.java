package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import org.jspecify.annotations.Nullable;

/**
 * A libp2p signed envelope (libp2p specs, RFC 0002), encoded as the protobuf message {@code {1: key, 2: payload type,
 * 3: payload, 5: signature}}. The signature also covers a domain string, which is not transmitted, so a signature made
 * for one purpose is invalid for any other. Instances are immutable and thread-safe.
 *
 * @param key the signer's public key
 * @param payloadType an identifier of the payload's format
 * @param payload the signed data
 * @param signature the signature of the domain, the payload type and the payload, each prefixed with its length
 */
public record SignedEnvelope(PublicKey key, Bytes payloadType, Bytes payload, Bytes signature) {
    /** The maximum payload length that {@link #of} accepts, in bytes. */
    public static final int PAYLOAD_BYTES_MAX = 8192;

    private static final int PAYLOAD_TYPE_BYTES_MAX = 64;
    private static final int SIGNATURE_BYTES_MAX = 1024;
    private static final int KEY_BYTES_MAX = PublicKey.DATA_BYTES_MAX + 8;

    /**
     * A cache with the hashes of recently verified envelopes. The same peer record arrives repeatedly through identify,
     * topics and rendezvous points, and the application may verify it again. The array needs no synchronisation,
     * because {@link Bytes} is immutable and a miss does not change any result.
     */
    private static final @Nullable Bytes[] VERIFIED = new Bytes[1024];

    /** Signs a payload for the given domain, such as {@code libp2p-peer-record}. */
    public static SignedEnvelope seal(Identity identity, String domain, Bytes payloadType, Bytes payload) {
        byte[] signature = identity.sign(signed(domain, payloadType, payload));
        return new SignedEnvelope(PublicKey.ed25519(identity.publicKey()), payloadType, payload, Bytes.wrap(signature));
    }

    /**
     * Decodes an envelope without checking its signature. Call {@link #verify} before trusting it.
     *
     * @throws IllegalArgumentException if it is malformed, incomplete or too long
     */
    public static SignedEnvelope of(Bytes encoded) {
        ProtoReader in = ProtoReader.of(encoded);
        Bytes key = Bytes.EMPTY;
        Bytes payloadType = Bytes.EMPTY;
        Bytes payload = Bytes.EMPTY;
        Bytes signature = Bytes.EMPTY;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> key = in.bytes(KEY_BYTES_MAX);
                case 2 -> payloadType = in.bytes(PAYLOAD_TYPE_BYTES_MAX);
                case 3 -> payload = in.bytes(PAYLOAD_BYTES_MAX);
                case 5 -> signature = in.bytes(SIGNATURE_BYTES_MAX);
                default -> in.skip();
            }
        }
        if (signature.isEmpty()) {
            throw new IllegalArgumentException("a signed envelope has no signature");
        }
        return new SignedEnvelope(PublicKey.of(key), payloadType, payload, signature);
    }

    /** Returns whether the signature is valid for the given domain. */
    public boolean verify(String domain) {
        byte[] signed = signed(domain, payloadType, payload);
        Bytes fingerprint = Bytes.wrap(Hashes.sha256(
                prefixed(key.encoded()).backingArray(), prefixed(signature).backingArray(), signed));
        int slot = Math.floorMod(fingerprint.hashCode(), VERIFIED.length);
        if (fingerprint.equals(VERIFIED[slot])) {
            return true;
        }
        boolean valid = key.verify(signed, signature.backingArray());
        if (valid) {
            VERIFIED[slot] = fingerprint;
        }
        return valid;
    }

    private static byte[] signed(String domain, Bytes payloadType, Bytes payload) {
        return Bytes.concat(prefixed(Bytes.utf8(domain)), prefixed(payloadType), prefixed(payload))
                .backingArray();
    }

    private static Bytes prefixed(Bytes part) {
        return Bytes.concat(Bytes.wrap(Varint.encode(part.length())), part);
    }

    /** Returns the protobuf encoding. */
    public Bytes encoded() {
        return new ProtoWriter()
                .bytes(1, key.encoded())
                .bytes(2, payloadType)
                .bytes(3, payload)
                .bytes(5, signature)
                .toBytes();
    }
}
