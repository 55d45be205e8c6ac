package dev.starling.peer;

import dev.starling.core.Bytes;
import java.util.Optional;

/**
 * A message received in a {@link PeerGroup}. Instances are immutable and thread-safe.
 *
 * @param clusterId the id of the cluster, which identifies the group together with {@code subclusterId}
 * @param subclusterId the id of the subcluster
 * @param packetId the globally unique id of this message; pass it to {@link PublishOptions#after(Bytes)} to publish a
 *     reply in causal order
 * @param previousId the id of the message that this one follows, if any
 * @param eventHash the SHA-256 hash of the event name, or empty bytes for a {@linkplain PublishOptions#withoutEventAndSignature() bare}
 *     packet
 * @param signer the author's Ed25519 public key, which is only a claim unless {@code verified}, or empty bytes if the
 *     message has no valid signature
 * @param verified whether the signer has signed the whole message. This is always true, except in an open group or
 *     another group in the reference's format, where
 *     it is always false
 * @param hops the number of peers that the message has passed through
 * @param payload the decrypted content
 */
public record Message(
        Bytes clusterId,
        Bytes subclusterId,
        Bytes packetId,
        Optional<Bytes> previousId,
        Bytes eventHash,
        Bytes signer,
        boolean verified,
        long hops,
        Bytes payload) {
    /** Returns the payload decoded as UTF-8. Malformed input becomes U+FFFD. */
    public String text() {
        return payload.text();
    }
}
