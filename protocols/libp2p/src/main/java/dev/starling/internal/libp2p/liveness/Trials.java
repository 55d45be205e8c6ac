package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.libp2p.liveness.Timing.LONG_AGO;
import static dev.starling.internal.libp2p.liveness.Timing.SAMPLE_NS;

import dev.starling.core.Env;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a faster connection than a backlogged one. The candidate carries padding while the streams stay where they are, and it wins
 * only by a margin over their rate. Two connections that share a bottleneck therefore never replace each other.
 */
final class Trials {
    /** A faster connection is good enough, and a trial against it would be expensive. */
    private static final long RATE_MAX = 2_000_000;

    /** A relay's bandwidth belongs to a third party, so a circuit competes only with a connection that is slower than this. */
    private static final long RATE_MAX_FOR_CIRCUIT = RATE_MAX / 8;

    /** The factor by which a candidate must be faster. */
    private static final double MARGIN = 2;

    /** The same for QUIC, which is the better default, because it copes with loss and its streams do not wait for each other. */
    private static final double QUIC_MARGIN = 1.2;

    private record Sample(PathState state, long bytesPerSecond, long atNs) {}

    private final Collection<PathState> paths;
    private final BooleanSupplier mayBegin;
    /** The latest measurement, if it is slow. */
    private @Nullable Sample sample;

    /** The measurement against which a trial is running. */
    private @Nullable Sample running;
    /** Whether an outage has begun or ended during that trial. */
    private boolean outdated;

    /** The number of attempts to get a candidate since the last trial. */
    private int requests;

    private long nextNs = LONG_AGO;
    private long intervalNs;
    /** A rate below this makes a trial due before its time. */
    private long retryBelow;
    /** Whether the first trial after a fall of the rate has been lost. It is repeated, because its measurement included the earlier rate. */
    private boolean repeats;

    private long nextDialNs = LONG_AGO;

    Trials(Collection<PathState> paths, BooleanSupplier mayBegin) {
        this.paths = paths;
        this.mayBegin = mayBegin;
    }

    void onBacklog(PathState state, long bytesPerSecond, Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        if (!state.isPreferable() || state.path.limited()) {
            return;
        }
        Sample next = new Sample(state, bytesPerSecond, nowNs);
        sample = bytesPerSecond > RATE_MAX || nowNs - state.silentNs < SAMPLE_NS ? null : next;
        if (sample == null || running != null || !isDue(next) || candidate(next).isPresent()) {
            return;
        }
        if (requests == 2) {
            backOff(bytesPerSecond / 2, nowNs);
        } else if (requests > 0 || mayBegin.getAsBoolean()) {
            // The side that has dialed the connection is more likely to succeed with another, so it is first.
            boolean circuits = bytesPerSecond <= RATE_MAX_FOR_CIRCUIT;
            env.out(
                    state.path.outbound() == (++requests == 1)
                            ? new LivenessOutput.DialAlternative(state.path.id(), circuits)
                            : new LivenessOutput.RequestAlternative(state.path.id(), circuits));
        }
    }

    private boolean isDue(Sample slow) {
        return slow.atNs >= nextNs || slow.bytesPerSecond < retryBelow;
    }

    /** Dials on behalf of the peer, or because a connection has stalled, but not more often than a backlog would. */
    void dialAlternative(PathState state, boolean circuits, Env<? super LivenessOutput> env) {
        if (env.nowNs() >= nextDialNs) {
            nextDialNs = env.nowNs() + Timing.DIAL_NS;
            env.out(new LivenessOutput.DialAlternative(state.path.id(), circuits));
        }
    }

    private Optional<PathState> candidate(Sample slow) {
        return paths.stream()
                .filter(one -> one.isUsable() && one.path.identified() && one.competesWith(slow.state))
                .filter(one -> one.path.medium() != Medium.CIRCUIT || slow.bytesPerSecond <= RATE_MAX_FOR_CIRCUIT)
                .min(Comparator.comparing((PathState one) -> one.tried)
                        .thenComparing(one -> one.path.medium())
                        .thenComparingLong(one -> -one.sequence));
    }

    /** Begins a trial if one is due, or if there is a new candidate. */
    void advance(Env<? super LivenessOutput> env) {
        if (sample != null
                && (env.nowNs() - sample.atNs > 2 * SAMPLE_NS
                        || !sample.state.isPreferable()
                        || !paths.contains(sample.state))) {
            sample = null;
        }
        Sample slow = sample;
        PathState candidate =
                slow == null || running != null ? null : candidate(slow).orElse(null);
        if (slow == null
                || candidate == null
                || (candidate.tried && !isDue(slow))
                || (requests == 0 && !mayBegin.getAsBoolean())) {
            return;
        }
        running = slow;
        outdated = false;
        candidate.tried = true;
        slow.state.tried = true;
        env.out(new LivenessOutput.Trial(
                slow.state.path.id(),
                candidate.path.id(),
                slow.bytesPerSecond,
                candidate.path.medium() == Medium.QUIC ? QUIC_MARGIN : MARGIN,
                slow.bytesPerSecond == 0 ? Timing.TRIAL_MAX_NS : Timing.HEARTBEAT_NS));
    }

    /** After a win, the old connection is tried again as soon as the new one is slower than that was, or is slow if that is unknown. */
    void onEnded(boolean won, long nowNs) {
        Sample slow = running;
        running = null;
        if (slow != null && (won || !outdated)) {
            long oldRate = outdated || slow.bytesPerSecond == 0 ? RATE_MAX : slow.bytesPerSecond;
            repeats = !won && !repeats && slow.bytesPerSecond < retryBelow;
            backOff(won ? oldRate : repeats ? 2 * slow.bytesPerSecond : slow.bytesPerSecond / 2, nowNs);
            sample = won || repeats ? null : sample;
        }
    }

    /** Ends the backoff, because a connection has fallen silent or recovered, so that earlier results are out of date. */
    void restart(long nowNs) {
        nextNs = Math.min(nextNs, nowNs);
        outdated = true;
    }

    private void backOff(long rate, long nowNs) {
        requests = 0;
        retryBelow = rate;
        if (nowNs >= nextNs) {
            boolean first = nowNs - nextNs > Timing.BACKOFF_MAX_NS;
            intervalNs = first ? Timing.TRIAL_INTERVAL_NS : Math.min(2 * intervalNs, Timing.BACKOFF_MAX_NS);
        }
        nextNs = nowNs + intervalNs;
    }
}
