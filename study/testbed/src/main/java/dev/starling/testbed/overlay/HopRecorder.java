package dev.starling.testbed.overlay;

import dev.starling.testbed.overlay.OverlayPicture.Step;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import java.util.ArrayList;
import java.util.List;

/** Records the hops of a search or a message. It is thread-safe. */
final class HopRecorder {
    /** A broadcast has one step per peer. */
    private static final int STEPS_MAX = 2000;

    final int number;
    final int from;
    final long beganNs;
    private final String what;
    private final double target;
    private final List<Step> steps = new ArrayList<>();
    private String outcome = "";

    HopRecorder(int number, int from, String what, double target, long beganNs) {
        this.number = number;
        this.from = from;
        this.what = what;
        this.target = target;
        this.beganNs = beganNs;
    }

    synchronized void step(long nowNs, int via, int to, int hops, int bits) {
        if (steps.size() < STEPS_MAX) {
            steps.add(new Step((nowNs - beganNs) / 1e6, via, to, hops, bits));
        }
    }

    synchronized void ends(String how) {
        outcome = how;
    }

    synchronized Walk walk() {
        return new Walk(number, from, what, target, List.copyOf(steps), !outcome.isEmpty(), outcome);
    }
}
