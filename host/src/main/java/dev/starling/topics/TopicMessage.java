package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * What somebody has published in a topic.
 *
 * @param id names the message among all who use the same rules for ids
 * @param from who has signed it; empty where messages are unsigned
 * @param via the neighbour that has passed it on
 */
public record TopicMessage(String topic, Bytes id, Optional<PeerId> from, PeerId via, Bytes content) {
    /** The content as UTF-8 text; malformed input becomes U+FFFD. */
    public String text() {
        return content.text();
    }
}
