package dev.starling.testbed.overlay;

import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;

/** The way of one message through an overlay, in virtual time: two of them stand side by side on the page. */
public final class OneMessage {
    /** More would take longer than somebody waits who has pressed a button. */
    public static final int PEERS_MAX = 100;

    private OneMessage() {}

    /**
     * Publishes it once all peers are linked.
     *
     * @throws IllegalArgumentException where the overlay brings no messages to everybody, or the peers are too many or too few
     */
    public static OverlayPicture through(OverlayKind kind, int peers, long seed) {
        if (kind.searches() || peers > PEERS_MAX) {
            throw new IllegalArgumentException("a message goes through gossip, plumtree or gossipsub with at most "
                    + PEERS_MAX + " peers, not through " + kind + " with " + peers);
        }
        OverlaySettings settings = OverlaySettings.of(kind, peers, seed).simulated();
        try (World world = MainJob.simulatedWorld(seed);
                OverlayJob job = new OverlayJob(world, settings, Progress.NONE, () -> {})) {
            job.start();
            job.roundUntilWhole();
            return job.picture();
        }
    }
}
