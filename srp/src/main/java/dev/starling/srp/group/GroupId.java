package dev.starling.srp.group;

import dev.starling.core.Bytes;

/**
 * A group as packets name it: the application's id, and that of the secret. Two applications may use the same secret;
 * theirs are two groups all the same (docs/protocol/srp.md §12).
 */
public record GroupId(Bytes clusterId, Bytes subclusterId) implements Comparable<GroupId> {
    /** Whether both ids are there. */
    public boolean isWhole() {
        return !clusterId.isZero() && !subclusterId.isZero();
    }

    @Override
    public int compareTo(GroupId other) {
        int order = subclusterId.compareTo(other.subclusterId);
        return order != 0 ? order : clusterId.compareTo(other.clusterId);
    }
}
