package dev.starling.lab.experiment;

import dev.starling.lab.OptionRange;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.membership.MembershipNetwork;

/**
 * Models overloaded machines as in the Lifeguard paper: a slow peer's messages are delayed in both directions while its
 * timers keep running.
 *
 * @param share the fraction of live peers that are slow
 * @param heldRounds the length of each delay in rounds; it is followed by a quarter as many normal rounds, at least one
 */
public record Slowness(double share, int heldRounds) {
    /** No peer is slow. */
    public static final Slowness NONE = new Slowness(0, 1);

    private static final int ROUNDS_MAX = 1000;

    public Slowness {
        OptionRange.between("--slow", share, 0, 1);
        OptionRange.between("--slow-rounds", heldRounds, 1, ROUNDS_MAX);
    }

    /** Selects the slow peers. */
    boolean[] choose(PeerRoles cast, int peers) {
        boolean[] slow = new boolean[peers];
        for (int left = (int) (cast.living() * share); left > 0; ) {
            int peer = cast.source();
            left -= slow[peer] ? 0 : 1;
            slow[peer] = true;
        }
        return slow;
    }

    /** Starts a delay if one is due. It is called at the start of each round. */
    void hold(Crowd<?, ?, ?> crowd, boolean[] slow, int round) {
        if (share == 0 || round % (heldRounds + Math.max(1, heldRounds / 4)) != 0) {
            return;
        }
        for (int peer = 0; peer < slow.length; peer++) {
            if (slow[peer]) {
                crowd.hold(peer, crowd.tick() + heldRounds * MembershipNetwork.ROUND_TICKS);
            }
        }
    }
}
