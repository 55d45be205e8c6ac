package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * A message received in a {@link Topic}. Instances are immutable and thread-safe.
 *
 * @param topic the name of the topic
 * @param id the message id, which is the same at all peers that use the same id scheme
 * @param from the peer that signed the message, or empty if it is unsigned
 * @param via the neighbour that forwarded the message
 * @param content the payload
 */
public record TopicMessage(String topic, Bytes id, Optional<PeerId> from, PeerId via, Bytes content) {
    /** Returns the content decoded as UTF-8. Malformed input becomes U+FFFD. */
    public String text() {
        return content.text();
    }
}
