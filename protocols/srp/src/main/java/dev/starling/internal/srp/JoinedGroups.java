package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.group.GroupBloomFilter;
import dev.starling.internal.srp.group.GroupCipher;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** The groups that this peer has joined, with their derived keys. The same secret under two names yields two groups. */
public final class JoinedGroups {
    /** The maximum number of groups in one round of JOINs. A peer with more groups has a list (§22). */
    static final int PER_ROUND = 4;

    /** The cryptographic state of a group. */
    sealed interface Group permits Reference, StrictGroup {}

    /** A group in the format of the reference implementation (§12). */
    record Reference(GroupCipher cipher) implements Group {}

    private final Map<GroupId, Group> byId = new LinkedHashMap<>();
    private Bytes filter = GroupBloomFilter.of(List.of());
    /** Null after a change, until it is needed. */
    private @Nullable GroupList list;
    /** The groups in the order in which they are announced, if they take more than one round. */
    private final SequencedSet<GroupId> turns = new LinkedHashSet<>(0);

    private final long cacheBytes;

    JoinedGroups(long cacheBytes) {
        this.cacheBytes = cacheBytes;
    }

    /** Returns the id of the group that a packet names. */
    static GroupId idOf(SrpPacket packet) {
        return new GroupId(packet.clusterId(), packet.subclusterId());
    }

    static GroupId idOf(ClusterKeys keys) {
        return new GroupId(keys.clusterId(), keys.subclusterId());
    }

    public static GroupCipher cipher(ClusterKeys keys) {
        return new GroupCipher(keys.sharedKey(), keys.subclusterId());
    }

    private Group create(ClusterKeys keys) {
        return keys.isStrict() ? new StrictGroup(keys, cacheBytes) : new Reference(cipher(keys));
    }

    /** Joins a group. Returns false if it was already joined. */
    boolean join(ClusterKeys keys) {
        if (byId.putIfAbsent(idOf(keys), create(keys)) != null) {
            return false;
        }
        turns.addFirst(idOf(keys));
        changed();
        return true;
    }

    /** Leaves a group. Returns false if it was not joined. */
    boolean leave(GroupId id) {
        if (byId.remove(id) == null) {
            return false;
        }
        turns.remove(id);
        changed();
        return true;
    }

    private void changed() {
        filter = GroupBloomFilter.of(byId.keySet());
        list = null;
    }

    /** Returns whether this peer has so many groups that it offers a list of them. */
    boolean isListed() {
        return byId.size() > PER_ROUND;
    }

    GroupList list() {
        list = list == null ? GroupList.of(byId.keySet()) : list;
        return list;
    }

    /**
     * Returns the groups for a round of JOINs.
     *
     * @param advance whether the next round gets the following groups
     */
    List<GroupId> nextRound(boolean advance) {
        if (!isListed()) {
            return List.copyOf(byId.keySet());
        }
        List<GroupId> round = turns.stream().limit(PER_ROUND).toList();
        if (advance) {
            round.forEach(turns::addLast);
        }
        return round;
    }

    /** Moves a joined group into the next round of JOINs. */
    void announceNext(GroupId id) {
        turns.addFirst(id);
    }

    /** Returns whether the group has not been left. */
    boolean isJoined(Group group) {
        return byId.containsValue(group);
    }

    /** Returns the Bloom filter of the joined groups, which is sent to other peers. */
    Bytes filter() {
        return filter;
    }

    /** Returns the group of a packet, or null if it is not joined. */
    @Nullable
    Group get(SrpPacket packet) {
        return byId.get(idOf(packet));
    }

    /** Returns the group for these keys, whether or not it is joined. */
    Group of(ClusterKeys keys) {
        Group joined = byId.get(idOf(keys));
        return joined == null ? create(keys) : joined;
    }

    /** Returns whether the group of a packet is joined. */
    boolean joined(SrpPacket packet) {
        return joined(idOf(packet));
    }

    boolean joined(GroupId id) {
        return byId.containsKey(id);
    }

    /** Returns whether any group of this cluster is joined. */
    boolean inCluster(Bytes clusterId) {
        for (GroupId id : byId.keySet()) {
            if (id.clusterId().equals(clusterId)) {
                return true;
            }
        }
        return false;
    }

    Collection<GroupId> ids() {
        return byId.keySet();
    }
}
