package dev.starling.lab.membership;

import dev.starling.lab.crowd.Crowd;
import java.util.SplittableRandom;
import java.util.function.ObjDoubleConsumer;

/**
 * A simulated network that runs a membership protocol, with the operations that experiments need for all such
 * protocols.
 */
public abstract class MembershipNetwork {
    /** The period of every protocol, in ticks. A message takes one tick. */
    public static final int ROUND_TICKS = 100;

    public static final long ROUND_NS = ROUND_TICKS * Crowd.TICK_NS;

    final FailureDetectionStats tally;

    MembershipNetwork(FailureDetectionStats tally) {
        this.tally = tally;
    }

    /** Returns the underlying simulator. */
    public abstract Crowd<?, ?, ?> crowd();

    /** Makes a peer join through a contact. */
    public abstract void join(int peer, int contact);

    /** Returns the view of a live peer. */
    abstract int[] view(int peer);

    /**
     * Floods an item from a peer for the given number of ticks. Returns the number of peers reached, including the
     * source, or NaN if the protocol does not support flooding.
     */
    public double flood(int source, int ticks) {
        return Double.NaN;
    }

    /** Returns whether all peers know each other from the start, so that none has to join. */
    public boolean complete() {
        return false;
    }

    /** Records the metrics of the graph of live peers. */
    public void measure(ObjDoubleConsumer<String> outcome, String suffix, SplittableRandom random) {
        int[][] views = new int[crowd().size()][];
        for (int peer = 0; peer < views.length; peer++) {
            views[peer] = crowd().alive(peer) ? view(peer) : new int[0];
        }
        new ViewGraph(views, crowd()::alive).measure(outcome, suffix, random);
    }

    /** Records how quickly failures were detected: {@code detectionPeriods} and any protocol-specific metrics. */
    public void detections(ObjDoubleConsumer<String> outcome) {
        outcome.accept("detectionPeriods", tally.meanDetectionPeriods());
    }
}
