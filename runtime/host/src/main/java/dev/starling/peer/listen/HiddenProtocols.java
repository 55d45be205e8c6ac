package dev.starling.peer.listen;

import dev.starling.encoding.PeerId;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A host that can serve protocols without revealing them to every peer. */
public interface HiddenProtocols {
    /**
     * Leaves the protocol ids with a prefix out of identify, and rejects them in a negotiation as if they had no handler.
     *
     * @param visible decides whether a peer may negotiate such an id all the same. It runs on event loops, and must not block
     */
    void hide(String prefix, BiPredicate<String, PeerId> visible);

    /**
     * Shows one protocol id only to some peers. Identify lists it for them, and the others cannot negotiate it. No change causes a push.
     * Both callbacks run on event loops, and must not block.
     *
     * @param refused receives each other peer that tries to negotiate it
     * @return what ends the restriction; run it after the handler is removed
     */
    Runnable restrict(String id, Predicate<PeerId> allowed, Consumer<PeerId> refused);
}
