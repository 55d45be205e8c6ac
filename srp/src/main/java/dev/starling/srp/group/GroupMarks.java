package dev.starling.srp.group;

import dev.starling.core.Bytes;
import java.util.Collection;

/**
 * Which groups a peer is in, in 32 bytes: a Bloom filter, eight bits a group. Pings and pongs between new peers carry it in
 * usr3, which the reference ignores, so that a peer that has left is known to have left. A peer that knows a group's ids can ask
 * for it; the marks of sixteen groups name a seventeenth by mistake in less than one case in a thousand.
 */
public final class GroupMarks {
    /** In place of the marks where a datagram has to be small: they follow. */
    public static final Bytes LATER = Bytes.of((byte) 2);

    private static final int LENGTH = 32;
    /** The first byte is never zero: a peer without groups says so, and does not leave the field unset. */
    private static final byte FIRST = 1;

    private static final int BITS = 8 * (LENGTH - 1);
    private static final int BITS_PER_GROUP = 8;

    private GroupMarks() {}

    public static Bytes of(Collection<GroupId> groups) {
        byte[] marks = new byte[LENGTH];
        marks[0] = FIRST;
        for (GroupId group : groups) {
            for (int i = 0; i < BITS_PER_GROUP; i++) {
                int bit = bit(group, i);
                marks[1 + bit / 8] |= (byte) (1 << (bit % 8));
            }
        }
        return Bytes.wrap(marks);
    }

    /** Whether a field holds marks at all. */
    public static boolean are(Bytes field) {
        return field.length() == LENGTH && field.at(0) == FIRST;
    }

    /** Whether these marks hold those of a group. */
    public static boolean hold(Bytes marks, GroupId group) {
        for (int i = 0; i < BITS_PER_GROUP; i++) {
            int bit = bit(group, i);
            if (((marks.at(1 + bit / 8) >> (bit % 8)) & 1) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Both ids are hashes or keys already: their own bytes are as good as a hash of them. */
    private static int bit(GroupId group, int number) {
        return Math.floorMod(word(group.clusterId(), number) + 31 * word(group.subclusterId(), number), BITS);
    }

    private static int word(Bytes id, int number) {
        int at = 2 * number;
        return at + 1 < id.length() ? ((id.at(at) & 0xff) << 8) | (id.at(at + 1) & 0xff) : 0;
    }
}
