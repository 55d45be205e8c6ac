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
 * @param signer the Ed25519 public key that the sender claims, or empty bytes if the message is unsigned
 * @param verified whether the signature is valid. SRP version 6 leaves the first 64 bytes of a message unsigned, except
 *     in a {@linkplain dev.starling.srp.ClusterKeys#strict() strict} group, which delivers only fully signed messages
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
