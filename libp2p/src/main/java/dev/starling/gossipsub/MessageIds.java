package dev.starling.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;

/** What names a message of a topic. All of its peers have to use the same, or gossip between them is in vain. */
@FunctionalInterface
public interface MessageIds {
    /** Author and number, as the specification has it; the SHA-256 of the content where a message has no author. */
    MessageIds DEFAULT = message -> {
        Bytes from = message.from();
        Bytes number = message.number();
        return from == null || number == null
                ? Bytes.wrap(Hashes.sha256(message.content().shared()))
                : Bytes.concat(from, number);
    };

    /** The name; the same for every copy of a message. Must not throw. */
    Bytes of(GossipMessage message);
}
