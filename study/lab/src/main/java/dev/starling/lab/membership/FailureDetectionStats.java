package dev.starling.lab.membership;

import dev.starling.lab.crowd.Crowd;
import dev.starling.overlay.membership.MembershipEvent;
import org.jspecify.annotations.Nullable;

/**
 * Compares the peers' failure verdicts with the true state of the network, and counts detections and false positives.
 */
public final class FailureDetectionStats {
    private final int roundTicks;
    private final boolean[] judgedOnce;
    private @Nullable Crowd<?, ?, ?> crowd;
    private int killedTick = -1;
    private long detections;
    private double detectionTicks;
    private int firstDetection = -1;
    private int firstVerdict = -1;
    private int lastVerdict = -1;
    private long falseVerdicts;
    private int falselyJudged;
    private long falseVerdictsOnHealthy;
    private boolean[] slow = {};

    public FailureDetectionStats(int peers, int roundTicks) {
        this.roundTicks = roundTicks;
        judgedOnce = new boolean[peers];
    }

    /** Sets the simulator that supplies the true state. */
    public void of(Crowd<?, ?, ?> truth) {
        crowd = truth;
    }

    /** Sets the peers that are slow from now on. */
    public void slow(boolean[] peers) {
        slow = peers;
    }

    /** Records the tick at which the failures were injected. */
    public void killed(int tick) {
        killedTick = tick;
    }

    void event(int tick, MembershipEvent event) {
        switch (event) {
            case MembershipEvent.Up up -> {}
            case MembershipEvent.Suspected suspected -> {
                if (dead(suspected.peer()) && firstDetection < 0) {
                    firstDetection = tick;
                }
            }
            case MembershipEvent.Down down -> {
                if (down.failed()) {
                    verdict(tick, down.peer());
                }
            }
        }
    }

    private void verdict(int tick, int peer) {
        if (!dead(peer)) {
            falseVerdicts++;
            falseVerdictsOnHealthy += slow.length > 0 && slow[peer] ? 0 : 1;
            falselyJudged += judgedOnce[peer] ? 0 : 1;
            judgedOnce[peer] = true;
            return;
        }
        detections++;
        detectionTicks += tick - killedTick;
        firstDetection = firstDetection < 0 ? tick : firstDetection;
        firstVerdict = firstVerdict < 0 ? tick : firstVerdict;
        lastVerdict = tick;
    }

    private boolean dead(int peer) {
        return crowd != null && !crowd.alive(peer);
    }

    /** Returns the mean number of periods from the failures to a peer's verdict, or NaN if there was no verdict. */
    double meanDetectionPeriods() {
        return detections == 0 ? Double.NaN : detectionTicks / detections / roundTicks;
    }

    /** Returns the number of periods from the failures to the first suspicion or verdict. */
    double firstDetectionPeriods() {
        return since(firstDetection);
    }

    /** Returns the number of periods from the failures to the first verdict. */
    double firstVerdictPeriods() {
        return since(firstVerdict);
    }

    /** Returns the number of periods from the failures to the last verdict. */
    double lastVerdictPeriods() {
        return since(lastVerdict);
    }

    private double since(int tick) {
        return tick < 0 ? Double.NaN : (double) (tick - killedTick) / roundTicks;
    }

    /** Returns how often a live peer was declared dead. */
    public long falseVerdicts() {
        return falseVerdicts;
    }

    /** Returns how often a live peer that was not slow was declared dead. */
    public long falseVerdictsOnHealthy() {
        return falseVerdictsOnHealthy;
    }

    /** Returns the number of live peers that were declared dead at least once. */
    public int falselyJudged() {
        return falselyJudged;
    }
}
