package dev.starling.srp.group;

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

    @Override
    public int compareTo(GroupId other) {
        int order = subclusterId.compareTo(other.subclusterId);
        return order != 0 ? order : clusterId.compareTo(other.clusterId);
    }
}
