package dev.starling.libp2p;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;

/**
 * The message id function of a topic. All peers in the topic must use the same function, or gossip between them has no
 * effect.
 */
@FunctionalInterface
public interface MessageIds {
    /**
     * The author followed by the sequence number, as in the specification. For a message without an author, the id is
     * the SHA-256 hash of the payload.
     */
    MessageIds DEFAULT = message -> {
        Bytes from = message.from();
        Bytes number = message.sequenceNumber();
        return from == null || number == null
                ? Bytes.wrap(Hashes.sha256(message.content().backingArray()))
                : Bytes.concat(from, number);
    };

    /** Returns the id, which must be the same for every copy of a message. This method must not throw. */
    Bytes of(GossipMessage message);
}
