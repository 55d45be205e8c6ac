package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;
import java.util.Collection;

/**
 * A 32-byte Bloom filter of a peer's groups, with eight bits per group. Pings and pongs between Starling peers carry it
 * in usr3, which the reference implementation ignores, so that peers notice when a member leaves. A peer that knows a
 * group's ids can test for it. With sixteen groups, the false positive rate is below one in a thousand.
 */
public final class GroupBloomFilter {
    /** The placeholder for a datagram that must be small. It means that the filter follows later. */
    public static final Bytes LATER = Bytes.of((byte) 2);

    private static final int LENGTH = 32;
    /** The first byte, which is never zero, so that an empty filter differs from an unset field. */
    private static final byte FIRST = 1;

    private static final int BITS = 8 * (LENGTH - 1);
    private static final int BITS_PER_GROUP = 8;

    private GroupBloomFilter() {}

    public static Bytes of(Collection<GroupId> groups) {
        byte[] filter = new byte[LENGTH];
        filter[0] = FIRST;
        for (GroupId group : groups) {
            for (int i = 0; i < BITS_PER_GROUP; i++) {
                int bit = bit(group, i);
                filter[1 + bit / 8] |= (byte) (1 << (bit % 8));
            }
        }
        return Bytes.wrap(filter);
    }

    /** Returns whether a field holds a filter. */
    public static boolean isFilter(Bytes field) {
        return field.length() == LENGTH && field.at(0) == FIRST;
    }

    /** Returns whether the filter contains a group. */
    public static boolean contains(Bytes filter, GroupId group) {
        for (int i = 0; i < BITS_PER_GROUP; i++) {
            int bit = bit(group, i);
            if (((filter.at(1 + bit / 8) >> (bit % 8)) & 1) == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the position of one of a group's bits. Both ids are already hashes or keys, so their bytes need no
     * further hashing.
     */
    private static int bit(GroupId group, int number) {
        return Math.floorMod(word(group.clusterId(), number) + 31 * word(group.subclusterId(), number), BITS);
    }

    private static int word(Bytes id, int number) {
        int at = 2 * number;
        return at + 1 < id.length() ? ((id.at(at) & 0xff) << 8) | (id.at(at + 1) & 0xff) : 0;
    }
}
