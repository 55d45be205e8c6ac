package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.srp.group.GroupCipher;
import dev.starling.srp.group.GroupId;
import dev.starling.srp.group.GroupMarks;
import dev.starling.srp.group.ReplayWindow;
import dev.starling.srp.group.StrictSeal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The groups that were joined, with their derived keys. The same secret under two names makes two groups. */
final class Groups {
    /** One group, and what only a strict one has. */
    record Group(
            ClusterKeys keys, GroupCipher cipher, @Nullable Strict strict) {
        Group(ClusterKeys keys) {
            this(
                    keys,
                    Groups.cipher(keys),
                    keys.isStrict()
                            ? new Strict(
                                    new StrictSeal(keys.sharedKey(), idOf(keys)),
                                    new ReplayWindow(),
                                    new ReplayWindow())
                            : null);
        }
    }

    /** @param direct a window of their own for messages to us alone, which would push the others out */
    record Strict(StrictSeal seal, ReplayWindow published, ReplayWindow direct) {
        /** A published letter is our own, or has been here before. */
        void know(Bytes sealed) {
            Bytes name = seal.name(sealed);
            if (name != null) {
                published.know(name);
            }
        }
    }

    private final Map<GroupId, Group> byId = new LinkedHashMap<>();
    private Bytes marks = GroupMarks.of(List.of());

    /** The group that a packet names. */
    static GroupId idOf(SrpPacket packet) {
        return new GroupId(packet.clusterId(), packet.subclusterId());
    }

    static GroupId idOf(ClusterKeys keys) {
        return new GroupId(keys.clusterId(), keys.subclusterId());
    }

    static GroupCipher cipher(ClusterKeys keys) {
        return new GroupCipher(keys.sharedKey(), keys.subclusterId());
    }

    /** Returns false when it was joined already. */
    boolean join(ClusterKeys keys) {
        if (byId.putIfAbsent(idOf(keys), new Group(keys)) != null) {
            return false;
        }
        marks = GroupMarks.of(byId.keySet());
        return true;
    }

    /** Returns false when it was not joined. */
    boolean leave(GroupId id) {
        if (byId.remove(id) == null) {
            return false;
        }
        marks = GroupMarks.of(byId.keySet());
        return true;
    }

    /** What others are told of them. */
    Bytes marks() {
        return marks;
    }

    /** The group that a packet is for; null when it was not joined. */
    @Nullable
    Group get(SrpPacket packet) {
        return byId.get(idOf(packet));
    }

    /** The group of these keys, joined or not. */
    Group of(ClusterKeys keys) {
        Group joined = byId.get(idOf(keys));
        return joined == null ? new Group(keys) : joined;
    }

    /** Whether the group that a packet is for was joined. */
    boolean joined(SrpPacket packet) {
        return joined(idOf(packet));
    }

    boolean joined(GroupId id) {
        return byId.containsKey(id);
    }

    /** Whether any group of this cluster was joined. */
    boolean inCluster(Bytes clusterId) {
        for (GroupId id : byId.keySet()) {
            if (id.clusterId().equals(clusterId)) {
                return true;
            }
        }
        return false;
    }

    Collection<Group> all() {
        return List.copyOf(byId.values());
    }

    Collection<GroupId> ids() {
        return byId.keySet();
    }

    List<ClusterKeys> keys() {
        List<ClusterKeys> keys = new ArrayList<>();
        byId.values().forEach(group -> keys.add(group.keys()));
        return keys;
    }
}
