package dev.starling.internal.libp2p.swarm;

/**
 * Detects whether public IPv6 is a black hole. Many machines have an IPv6 address but no connectivity, so every dial
 * would begin with an attempt that hangs. After n consecutive attempts without a response, only every n-th attempt is
 * made, as a probe.
 */
final class BlackHoleDetector {
    private final int attempts;
    private int unanswered;
    private int skipped;

    BlackHoleDetector(int attempts) {
        this.attempts = attempts;
    }

    /** Returns whether the next public IPv6 attempt should be skipped. */
    boolean skip() {
        if (unanswered < attempts) {
            return false;
        }
        skipped++;
        return skipped % attempts != 0;
    }

    /** Records a response. A refused connection also counts, because it proves connectivity. */
    void onResponse() {
        unanswered = 0;
        skipped = 0;
    }

    void onNoResponse() {
        unanswered = Math.min(attempts, unanswered + 1);
    }
}
