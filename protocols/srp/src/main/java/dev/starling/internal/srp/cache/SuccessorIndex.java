package dev.starling.internal.srp.cache;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An index of cached packets by the predecessor that they name: the fragments of a head and the messages that follow a
 * message (docs/protocol/srp.md §2).
 *
 * <p>The index is bounded per predecessor, because any peer can name any predecessor. It holds the youngest few
 * fragments for each position, so that forged fragments cannot displace those of other positions, and the youngest few
 * messages in total. A packet that drops out of the index remains in the cache and can be found by its id.
 */
public final class SuccessorIndex<P> {
    /** The maximum number of packets that claim the same position in a message. At most one of them is genuine. */
    public static final int RIVALS_MAX = 4;

    /** The maximum number of unfragmented messages or heads that follow the same message. */
    public static final int MESSAGES_MAX = 64;

    private final PacketFields<P> fields;
    private final int fragmentsMax;
    // This map is never iterated.
    private final Map<Bytes, List<CacheEntry<P>>> lists = new HashMap<>();

    /**
     * Creates an empty index.
     *
     * @param fragmentsMax the highest fragment index that is indexed
     */
    SuccessorIndex(PacketFields<P> fields, int fragmentsMax) {
        this.fields = fields;
        this.fragmentsMax = fragmentsMax;
    }

    void add(CacheEntry<P> entry) {
        Bytes previousId = fields.previousId(entry.packet);
        int position = position(entry.packet);
        if (previousId.isZero() || position > fragmentsMax) {
            return;
        }
        List<CacheEntry<P>> list = lists.computeIfAbsent(previousId, id -> new ArrayList<>(1));
        int end = firstAfter(list, position, Long.MAX_VALUE);
        list.add(end, entry);
        int max = position == 0 ? MESSAGES_MAX : RIVALS_MAX;
        if (end >= max && position(list.get(end - max).packet) == position) {
            list.remove(end - max);
        }
    }

    void remove(CacheEntry<P> entry) {
        List<CacheEntry<P>> list = lists.get(fields.previousId(entry.packet));
        if (list == null) {
            return;
        }
        int at = firstAfter(list, position(entry.packet), entry.order() - 1);
        if (at < list.size() && list.get(at) == entry) {
            list.remove(at);
            if (list.isEmpty()) {
                lists.remove(fields.previousId(entry.packet));
            }
        }
    }

    /**
     * Returns the successors of a packet by position, with messages and heads before fragments, and the oldest first
     * within a position.
     */
    List<P> of(Bytes previousId) {
        return packets(lists.getOrDefault(previousId, List.of()));
    }

    /** Returns the packets that claim to be fragment {@code index} (1…) of a head, oldest first. */
    List<P> of(Bytes headId, int index) {
        List<CacheEntry<P>> list = lists.getOrDefault(headId, List.of());
        return packets(list.subList(firstAfter(list, index, -1), firstAfter(list, index, Long.MAX_VALUE)));
    }

    private List<P> packets(List<CacheEntry<P>> entries) {
        List<P> packets = new ArrayList<>(entries.size());
        for (CacheEntry<P> entry : entries) {
            packets.add(entry.packet);
        }
        return packets;
    }

    private int position(P packet) {
        return Math.max(fields.index(packet), 0);
    }

    /** Returns the index of the first entry that sorts after (position, order). */
    private int firstAfter(List<CacheEntry<P>> list, int position, long order) {
        int low = 0;
        int high = list.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            CacheEntry<P> entry = list.get(middle);
            int at = position(entry.packet);
            if (at < position || (at == position && entry.order() <= order)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
