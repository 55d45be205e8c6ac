package dev.starling.testbed.overlay;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.Progress;

/** Traces one message through an overlay in virtual time. The web UI shows two such traces side by side. */
public final class OneMessage {
    /** A limit that keeps the response time of the web UI short. */
    public static final int PEERS_MAX = 100;

    private OneMessage() {}

    /**
     * Publishes one message after all peers are linked, and returns the result.
     *
     * @throws IllegalArgumentException if the overlay does not broadcast, or the number of peers is out of range
     */
    public static OverlayPicture through(OverlayKind kind, int peers, long seed) {
        if (kind.searches() || peers > PEERS_MAX) {
            throw new IllegalArgumentException(
                    "a single message can be simulated only with gossip, plumtree or gossipsub and at most " + PEERS_MAX
                            + " peers, not with " + kind + " and " + peers + " peers");
        }
        OverlaySettings settings = OverlaySettings.of(kind, peers, seed).simulated();
        try (World world = SimulatedWorld.seeded(seed);
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            job.roundUntilWhole();
            return job.picture();
        }
    }
}
