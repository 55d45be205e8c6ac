package dev.starling.lab;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.RunSeeds;
import java.util.SplittableRandom;

/** Selects the failed peers and the source peers of a run, using a dedicated random stream. */
public final class PeerRoles {
    private final SplittableRandom random;
    private final int peers;
    private final boolean[] dead;
    private final int deadCount;

    /**
     * Selects the failed peers.
     *
     * @param deadShare the fraction of peers that fail, rounded down; at least one peer stays alive
     */
    public PeerRoles(RunSeeds seeds, int peers, double deadShare) {
        random = seeds.roles();
        this.peers = peers;
        dead = new boolean[peers];
        deadCount = Math.min(peers - 1, (int) (peers * deadShare));
        // Floyd's sampling algorithm makes every subset of this size equally likely.
        for (int i = peers - deadCount; i < peers; i++) {
            int drawn = random.nextInt(i + 1);
            dead[dead[drawn] ? i : drawn] = true;
        }
    }

    /** Kills the peers that were selected to fail. */
    public void killIn(Crowd<?, ?, ?> crowd) {
        for (int i = 0; i < peers; i++) {
            if (dead[i]) {
                crowd.kill(i);
            }
        }
    }

    public int living() {
        return peers - deadCount;
    }

    /** Returns a random live peer. */
    public int source() {
        int peer = random.nextInt(peers);
        while (dead[peer]) {
            peer = random.nextInt(peers);
        }
        return peer;
    }

    /** Returns a random live peer other than the given one. */
    public int other(int than) {
        int peer = source();
        while (peer == than) {
            peer = source();
        }
        return peer;
    }
}
