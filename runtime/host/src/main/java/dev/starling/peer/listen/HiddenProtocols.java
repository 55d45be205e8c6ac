package dev.starling.peer.listen;

import dev.starling.encoding.PeerId;
import java.util.function.BiPredicate;

/** A host that can serve protocols without revealing them to every peer. */
public interface HiddenProtocols {
    /**
     * Leaves the protocol ids with a prefix out of identify, and rejects them in a negotiation as if they had no handler.
     *
     * @param visible decides whether a peer may negotiate such an id all the same. It runs on event loops, and must not block
     */
    void hide(String prefix, BiPredicate<String, PeerId> visible);
}
