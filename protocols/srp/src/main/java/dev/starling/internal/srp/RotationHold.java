package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.srp.group.GroupId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which cached packets must not leave, because this peer may have missed a rotation of their group's key (§19). That is so after a
 * start and after an outage, until a {@link RotationInquiry} has settled.
 */
final class RotationHold {
    /**
     * The silence after which a new message waits for an inquiry. An outage that is too short for the keep-alives to show it can
     * still hide a rotation.
     */
    private static final long NEW_MESSAGE_SILENCE_NS = 2 * SECOND;

    private final SrpContext context;
    // These two collections are never iterated.
    private final Set<GroupId> watched = new HashSet<>(0);
    /** The rotated groups, each with the name of the only event that may still be published there. */
    private final Map<GroupId, String> rotated = new HashMap<>(0);
    /** The rotated groups whose held messages must still be removed from the cache. */
    private final SequencedSet<GroupId> toWithdraw = new LinkedHashSet<>(0);

    private boolean settled;
    private boolean hasHeld;
    private long heardNs;
    private long heardEpochMs;

    RotationHold(SrpContext context) {
        this.context = context;
    }

    void watch(GroupId group) {
        if (!rotated.containsKey(group)) {
            settled &= !watched.add(group);
        }
    }

    void rotated(GroupId group, String rotationEvent) {
        rotated.put(group, rotationEvent);
        if (watched.remove(group) && !settled) {
            toWithdraw.add(group);
        }
    }

    /** Returns whether a new message would go to a group whose key was rotated. */
    boolean refuses(GroupId group, @Nullable String event) {
        String allowed = rotated.get(group);
        return allowed != null && !allowed.equals(event);
    }

    /** A rotation may be among the cached messages that a joined group is about to get. */
    void joined(GroupId group) {
        settled &= !watched.contains(group);
    }

    /** Notes a datagram, which may end an outage. */
    void heard() {
        settled &= !isSilentFor(outageNs());
        heardNs = context.now();
        heardEpochMs = context.epochMs();
    }

    private long outageNs() {
        return context.config.timers().keepalive() * 3 / 2;
    }

    /** The wall clock counts too, because the monotonic one stops while a machine is suspended. */
    private boolean isSilentFor(long longestNs) {
        return context.now() - heardNs > longestNs || context.epochMs() - heardEpochMs > longestNs / MS;
    }

    boolean hasHeardSince(long ns) {
        return heardNs >= ns;
    }

    /** Returns whether a packet that this peer publishes must wait for an inquiry, which is then due. */
    boolean holds(SrpPacket packet) {
        return holds(packet, NEW_MESSAGE_SILENCE_NS);
    }

    private boolean holds(SrpPacket packet, long silenceNs) {
        if (watched.isEmpty() && toWithdraw.isEmpty()) {
            return false;
        }
        GroupId group = JoinedGroups.idOf(packet);
        if (toWithdraw.contains(group)) {
            return true;
        }
        if (!watched.contains(group)) {
            return false;
        }
        settled &= !isSilentFor(silenceNs);
        hasHeld |= !settled;
        return !settled;
    }

    /**
     * Like {@link #holds(SrpPacket)} for a packet that may come from an earlier run, and for which other peers will ask again. Until the
     * application joins the group again, this peer lacks the key to read a rotation.
     */
    boolean holdsCached(SrpPacket packet) {
        return holds(packet, outageNs())
                || (watched.contains(JoinedGroups.idOf(packet)) && !context.groups.joined(packet));
    }

    boolean needsInquiry() {
        return hasHeld;
    }

    void settle() {
        settled = true;
        hasHeld = false;
    }

    boolean hasWithdrawals() {
        return !toWithdraw.isEmpty();
    }

    GroupId nextWithdrawal() {
        return toWithdraw.removeFirst();
    }
}
