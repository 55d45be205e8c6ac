package dev.starling.internal.srp.group;

import dev.starling.core.Bytes;

/**
 * The id of a group in packets: the application's cluster id and the subcluster id derived from the secret. Two
 * applications that use the same secret still form two groups (docs/protocol/srp.md §12).
 */
public record GroupId(Bytes clusterId, Bytes subclusterId) implements Comparable<GroupId> {
    /** Returns whether both ids are set. */
    public boolean isComplete() {
        return !clusterId.isZero() && !subclusterId.isZero();
    }

    /**
     * Returns the short name of the group in a {@link GroupList}: the sum of the first eight bytes of both ids. They are already hashes or
     * keys, so they need no further hashing.
     */
    public long tag() {
        return prefix(clusterId) + prefix(subclusterId);
    }

    private static long prefix(Bytes id) {
        long prefix = 0;
        for (int i = 0; i < Math.min(Long.BYTES, id.length()); i++) {
            prefix = prefix << Byte.SIZE | (id.at(i) & 0xff);
        }
        return prefix;
    }

    @Override
    public int compareTo(GroupId other) {
        int order = subclusterId.compareTo(other.subclusterId);
        return order != 0 ? order : clusterId.compareTo(other.clusterId);
    }
}
