package dev.starling.testbed;

import dev.starling.internal.core.util.Statistics;
import dev.starling.peer.World;
import dev.starling.testbed.observe.Deliveries;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Counts the pings and snapshots of a main job, and summarizes all its results. It is thread-safe. */
final class JobStats {
    /** The number of RTTs that are retained. Older ones count only in the totals, so that a testbed can run for weeks. */
    private static final int RETAINED_MAX = 10_000;

    private final Deque<Duration> rtts = new ArrayDeque<>();
    private int pongs;
    private int pingsSent;
    private Optional<SnapshotResult> snapshot = Optional.empty();
    /** The reason why the first failed snapshot has failed. */
    private Optional<String> snapshotProblem = Optional.empty();

    private final JobTraces traces;
    private final JobClock clock;
    private final Deliveries deliveries;

    JobStats(JobTraces traces, JobClock clock, Deliveries deliveries) {
        this.traces = traces;
        this.clock = clock;
        this.deliveries = deliveries;
    }

    synchronized Optional<Duration> pinged(Optional<Duration> rtt) {
        pingsSent++;
        rtt.ifPresent(took -> {
            pongs++;
            rtts.addLast(took);
            if (rtts.size() > RETAINED_MAX) {
                rtts.removeFirst();
            }
        });
        return rtt;
    }

    /**
     * Takes and records a snapshot. One that is incomplete on a slow machine is repeated, but one that violates an
     * invariant is not.
     *
     * @param peers the expected number of processes; a snapshot with fewer, as after a cut, counts as failed
     */
    Optional<SnapshotResult> snapshot(int peers, Supplier<Optional<SnapshotResult>> take) {
        Optional<SnapshotResult> taken = clock.retry(
                take,
                attempt -> attempt.map(result -> result.violations().isEmpty()
                                && result.report().processes().size() < peers)
                        .orElse(true));
        synchronized (this) {
            snapshot = taken;
            snapshotProblem = snapshotProblem.or(() -> JobErrors.ofSnapshot(taken, peers));
        }
        return taken;
    }

    synchronized MainJob.Summary summary(
            World world, MainJob.Transport transport, int peers, int linkEnds, int linksMissing) {
        Deliveries.Counts items = deliveries.counts();
        return new MainJob.Summary(
                world.name(),
                transport.toString(),
                peers,
                linkEnds / 2,
                pingsSent,
                pongs,
                median(),
                items.published(),
                items.delivered(),
                snapshot,
                traces.store().statistics(),
                problems(linksMissing).isEmpty(),
                linksMissing);
    }

    synchronized List<String> problems(MainJob.Summary summary) {
        if (summary.ok()) {
            return List.of();
        }
        List<String> problems = problems(summary.linksMissing());
        return problems.isEmpty() ? List.of("a response or a delivery came too late") : List.copyOf(problems);
    }

    private List<String> problems(int linksMissing) {
        Deliveries.Counts items = deliveries.counts();
        List<String> problems = new ArrayList<>();
        if (linksMissing > 0) {
            problems.add("the topology lacks " + linksMissing + " of its links");
        }
        if (pongs < pingsSent) {
            problems.add((pingsSent - pongs) + " of " + pingsSent + " pings got no response");
        }
        if (items.owed() > 0) {
            problems.add(items.owed() + " of " + (items.owed() + items.delivered()) + " deliveries did not happen");
        }
        snapshotProblem.ifPresent(problems::add);
        if (!problems.isEmpty()) {
            clock.overload().ifPresent(problems::add);
        }
        if (items.repeated().isPresent()) {
            problems.add("a peer received a message twice");
        }
        if (items.published() == 0) {
            problems.add("no message was published");
        }
        return problems;
    }

    private double median() {
        return Statistics.median(rtts, rtt -> (double) rtt.toNanos()) / 1e6;
    }
}
