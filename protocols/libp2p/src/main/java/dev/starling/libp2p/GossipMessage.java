package dev.starling.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A pubsub message as it is sent between peers. An absent field is null, which differs from empty: an unsigned message
 * has no author, not an empty one.
 *
 * @param encoded the bytes as they were received, which are forwarded unchanged
 * @param from the author's peer id
 * @param sequenceNumber the sequence number: eight bytes that increase with each message of an author
 * @param signature the signature over the other fields except {@code key}
 * @param key the author's encoded public key
 */
public record GossipMessage(
        Bytes encoded,
        String topic,
        @Nullable Bytes data,
        @Nullable Bytes from,
        @Nullable Bytes sequenceNumber,
        @Nullable Bytes signature,
        @Nullable Bytes key) {
    /** Returns the payload, which is empty if the field is absent. */
    public Bytes content() {
        return data == null ? Bytes.EMPTY : data;
    }

    /** Returns the author, or empty if the message is unsigned. */
    public Optional<PeerId> author() {
        return from == null ? Optional.empty() : Optional.of(PeerId.of(from));
    }
}
