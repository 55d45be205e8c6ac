package dev.starling.internal.srp.cache;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.summary.SummaryTrie;

/**
 * Maps between the two ids of a fragmented message (docs/protocol/srp.md §2). Starling identifies the message by its
 * head's id. Reference peers identify it by a hash over the whole encrypted message, and their replies link to that id.
 * Starling's replies must do the same, because a reference peer treats any packet that links to the head's id as a
 * fragment and then never reassembles the message.
 */
public final class ComposedMessageIds {
    private static final int KNOWN_MAX = 16_384;
    /** The lifetime of a mapping. Replies may arrive throughout the message's lifetime and for a while after it. */
    private static final long KNOWN_NS = 2 * PacketLifetime.MAX_MS * 1_000_000L;

    private final ExpiringMap<Bytes, Bytes> composedByHead = new ExpiringMap<>(KNOWN_MAX);
    /**
     * The reverse mapping. It has two entries per message, because the composed id depends on whether the head or a
     * fragment arrived last.
     */
    private final ExpiringMap<Bytes, Bytes> headByComposed = new ExpiringMap<>(2 * KNOWN_MAX);

    /**
     * Computes and records the composed ids of a complete fragmented message.
     *
     * @param previousId the {@code previousId} of its head
     */
    public void learn(Bytes headId, Bytes previousId, Bytes sealed, long nowNs) {
        Bytes byFragment = composedId(headId, sealed);
        composedByHead.put(headId, byFragment, nowNs + KNOWN_NS);
        headByComposed.put(byFragment, headId, nowNs + KNOWN_NS);
        headByComposed.put(composedId(previousId, sealed), headId, nowNs + KNOWN_NS);
    }

    private static Bytes composedId(Bytes previousId, Bytes sealed) {
        return Bytes.wrap(Hashes.sha256(previousId.backingArray(), sealed.backingArray()));
    }

    /** Returns whether the composed ids of the message with this head are known. */
    public boolean knows(Bytes headId, long nowNs) {
        return composedByHead.contains(headId, nowNs);
    }

    /** Returns the id that a reply to this message must name as its predecessor. */
    public Bytes linkTo(Bytes packetId, long nowNs) {
        Bytes composed = composedByHead.get(packetId, nowNs);
        return composed == null ? packetId : composed;
    }

    /**
     * Returns the local id of the message that a packet follows.
     *
     * @param previousId the predecessor that the packet names
     * @param usr3 the field in which Starling peers also send the head's id, so that the link resolves before the
     *     message is complete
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
