package dev.starling.overlay.membership.swim;

import dev.starling.overlay.membership.swim.SwimMessage.Status;
import dev.starling.overlay.membership.swim.SwimMessage.Update;
import java.util.Arrays;

/** The state of a member that differs from the initial state (alive in incarnation 0). */
final class MemberState {
    private static final int[] NO_PEERS = {};

    final int peer;
    Status status = Status.ALIVE;
    long incarnation;
    /**
     * The time at which the suspicion began. The next two fields hold its deadline and the members that reported it.
     */
    long suspectedNs;

    long dueNs;
    int[] suspectedBy = NO_PEERS;

    MemberState(int peer) {
        this.peer = peer;
    }

    boolean suspectedBy(int other) {
        for (int one : suspectedBy) {
            if (one == other) {
                return true;
            }
        }
        return false;
    }

    void confirmedBy(int other) {
        suspectedBy = Arrays.copyOf(suspectedBy, suspectedBy.length + 1);
        suspectedBy[suspectedBy.length - 1] = other;
    }

    void apply(Update update) {
        status = update.status();
        incarnation = update.incarnation();
        suspectedBy = NO_PEERS;
    }
}
