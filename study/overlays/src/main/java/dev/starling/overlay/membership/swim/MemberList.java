package dev.starling.overlay.membership.swim;

import dev.starling.overlay.membership.swim.SwimMessage.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The list of all members, including the local one. The initial members are represented by their count, and only
 * members that deviate from the initial state have an entry.
 */
final class MemberList {
    static final int NO_PEER = -1;
    /** The number of random draws to try. They find a live member unless almost all members are dead. */
    private static final int DRAWS = 64;

    private final int self;
    /** The number of initial members. Each is alive in incarnation 0 unless it has an entry in {@link #changed}. */
    private final int known;

    private final Map<Integer, MemberState> changed = new LinkedHashMap<>(0);
    final List<MemberState> suspects = new ArrayList<>(0);
    final List<MemberState> dead = new ArrayList<>(0);
    /** The exclusive upper bound of the member numbers. */
    private int idBound;

    private int living;
    private final ProbeOrder probeOrder = new ProbeOrder();

    MemberList(int self, int known) {
        this.self = self;
        this.known = known;
        idBound = Math.max(known, self + 1);
        living = known + (self < known ? 0 : 1);
    }

    /** Returns the number of members that are not dead, including the local one. */
    int living() {
        return living;
    }

    int idBound() {
        return idBound;
    }

    boolean isKnown(int peer) {
        return peer < known || peer == self || changed.containsKey(peer);
    }

    /** Returns the entry of a member, or null if the member is unknown or still in the initial state. */
    @Nullable
    MemberState changed(int peer) {
        return changed.get(peer);
    }

    Status status(int peer) {
        MemberState member = changed.get(peer);
        return member == null ? Status.ALIVE : member.status;
    }

    long incarnation(int peer) {
        MemberState member = changed.get(peer);
        return member == null ? 0 : member.incarnation;
    }

    boolean isLive(int peer) {
        return isKnown(peer) && status(peer) != Status.DEAD;
    }

    /** Returns the entry of a member, creating it if necessary. */
    MemberState entry(int peer) {
        MemberState member = changed.get(peer);
        if (member == null) {
            if (!isKnown(peer)) {
                living++;
                idBound = Math.max(idBound, peer + 1);
            }
            member = new MemberState(peer);
            changed.put(peer, member);
        }
        return member;
    }

    /** Updates the lists of suspects and dead members after a status change. */
    void onStatusChange(MemberState member, Status before) {
        if (before == member.status) {
            return;
        }
        if (before == Status.SUSPECT) {
            suspects.remove(member);
        } else if (before == Status.DEAD) {
            dead.remove(member);
            living++;
        }
        if (member.status == Status.SUSPECT) {
            suspects.add(member);
        } else if (member.status == Status.DEAD) {
            dead.add(member);
            living--;
        }
    }

    /** Returns the next live remote member in the round-robin order, or {@link #NO_PEER} if there is no such member. */
    int next(RandomGenerator random) {
        for (int i = 0; i < 2 * idBound; i++) {
            int peer = probeOrder.next(idBound, random);
            if (peer != self && isLive(peer)) {
                return peer;
            }
        }
        return NO_PEER;
    }

    /**
     * Returns a random live remote member other than {@code except}, or {@link #NO_PEER} if the draws find no such
     * member.
     */
    int draw(RandomGenerator random, int except) {
        for (int i = 0; i < DRAWS; i++) {
            int peer = random.nextInt(idBound);
            if (peer != self && peer != except && isLive(peer)) {
                return peer;
            }
        }
        return NO_PEER;
    }
}
