package dev.starling.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.srp.summary.SummaryTrie;
import dev.starling.tables.ExpiringMap;

/**
 * The two names of a message of several packets (docs/protocol/srp.md §2). Here it is known by its head's id. Reference
 * peers name it by a hash over the whole sealed message, and their answers follow that name. Ours must, too: a packet
 * that follows the head's id counts as one of its fragments there, and the message is never composed.
 */
public final class ComposedIds {
    private static final int KNOWN_MAX = 16_384;
    /** Answers may come for as long as the message lives, and a while after. */
    private static final long KNOWN_NS = 2 * Lifetime.MAX_MS * 1_000_000L;

    private final ExpiringMap<Bytes, Bytes> composedByHead = new ExpiringMap<>(KNOWN_MAX);
    /** Two for each message: the name depends on whether the head or a fragment came last. */
    private final ExpiringMap<Bytes, Bytes> headByComposed = new ExpiringMap<>(2 * KNOWN_MAX);

    /**
     * Learns the names of a whole message of several packets.
     *
     * @param previousId what its head follows
     */
    public void learn(Bytes headId, Bytes previousId, Bytes sealed, long nowNs) {
        Bytes byFragment = name(headId, sealed);
        composedByHead.put(headId, byFragment, nowNs + KNOWN_NS);
        headByComposed.put(byFragment, headId, nowNs + KNOWN_NS);
        headByComposed.put(name(previousId, sealed), headId, nowNs + KNOWN_NS);
    }

    private static Bytes name(Bytes previousId, Bytes sealed) {
        return Bytes.wrap(Hashes.sha256(previousId.shared(), sealed.shared()));
    }

    /** Whether the names of the message with this head are known. */
    public boolean knows(Bytes headId, long nowNs) {
        return composedByHead.contains(headId, nowNs);
    }

    /** What an answer to the message with this id names as its predecessor. */
    public Bytes linkTo(Bytes packetId, long nowNs) {
        Bytes composed = composedByHead.get(packetId, nowNs);
        return composed == null ? packetId : composed;
    }

    /**
     * The message that a packet follows, by the id under which it was delivered here.
     *
     * @param previousId what the packet names as its predecessor
     * @param usr3 where Starling peers name the head as well, so that the link is understood before the message is whole
     */
    public Bytes followedBy(Bytes previousId, Bytes usr3, long nowNs) {
        Bytes head = headByComposed.get(previousId, nowNs);
        if (head != null) {
            return head;
        }
        boolean named = !previousId.isZero() && usr3.length() == SummaryTrie.ID_BYTES;
        return named ? usr3 : previousId;
    }
}
