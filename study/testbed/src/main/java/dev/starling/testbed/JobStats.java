package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.Statistics;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Counts the pings, publications and snapshots of a main job and their results. It is thread-safe. */
final class JobStats {
    private static final Duration STEP = Duration.ofMillis(50);

    /**
     * The number of messages and RTTs that are retained. Older ones count only in the totals, so that a testbed can run
     * for weeks.
     */
    private static final int RETAINED_MAX = 10_000;

    /**
     * The peers that have received a message, possibly before its recipients are known, and the recipients that have
     * not.
     */
    private static final class Receivers {
        final BitSet have = new BitSet();
        final BitSet waiting = new BitSet();
        int of;
    }

    private final Map<Bytes, Receivers> receivers = BoundedMap.fifo(RETAINED_MAX);

    private final Deque<Duration> rtts = new ArrayDeque<>();
    private int pongs;
    private int delivered;
    private int pingsSent;
    private int published;
    private long owed;
    private boolean twice;
    private final BitSet gone = new BitSet();
    private Optional<SnapshotResult> snapshot = Optional.empty();
    /** The reason why the first failed snapshot has failed. */
    private Optional<String> snapshotProblem = Optional.empty();

    private final JobTraces traces;
    private final JobClock clock;

    JobStats(JobTraces traces, JobClock clock) {
        this.traces = traces;
        this.clock = clock;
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

    synchronized void received(Bytes message, int peer) {
        delivered++;
        Receivers its = receivers.computeIfAbsent(message, any -> new Receivers());
        twice |= its.have.get(peer);
        its.have.set(peer);
        if (its.waiting.get(peer)) {
            its.waiting.clear(peer);
            owed--;
        }
    }

    /** Stops expecting deliveries to a peer that has left. */
    synchronized void left(int peer) {
        gone.set(peer);
        for (Receivers its : receivers.values()) {
            if (its.waiting.get(peer)) {
                its.waiting.clear(peer);
                its.of--;
                owed--;
            }
        }
    }

    /** Returns the recipients of a message that is published now. */
    static BitSet others(int from, Collection<Integer> there) {
        BitSet others = new BitSet();
        there.forEach(others::set);
        others.clear(from);
        return others;
    }

    /** Waits until all live recipients have received a message, or no further one has within the timeout. */
    MainJob.Delivery awaitReceivers(Bytes message, BitSet others, World world, Duration timeout, Progress progress) {
        Receivers its = expect(message, others);
        JobClock.Deadline deadline = clock.deadline(timeout);
        while (true) {
            MainJob.Delivery now = delivery(its);
            progress.at("delivering", now.received(), now.of());
            deadline.progress(now.received());
            if (now.received() == now.of() || deadline.hasPassed()) {
                return now;
            }
            world.sleep(STEP);
        }
    }

    private synchronized Receivers expect(Bytes message, BitSet others) {
        published++;
        Receivers its = receivers.computeIfAbsent(message, any -> new Receivers());
        its.waiting.or(others);
        its.waiting.andNot(its.have);
        int had = others.cardinality() - its.waiting.cardinality();
        its.waiting.andNot(gone);
        its.of = had + its.waiting.cardinality();
        owed += its.waiting.cardinality();
        return its;
    }

    private synchronized MainJob.Delivery delivery(Receivers its) {
        return new MainJob.Delivery(its.of - its.waiting.cardinality(), its.of);
    }

    synchronized MainJob.Summary summary(
            World world, MainJob.Transport transport, int peers, int linkEnds, int linksMissing) {

        return new MainJob.Summary(
                world.name(),
                transport.toString(),
                peers,
                linkEnds / 2,
                pingsSent,
                pongs,
                median(),
                published,
                delivered,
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
        List<String> problems = new ArrayList<>();
        if (linksMissing > 0) {
            problems.add("the topology lacks " + linksMissing + " of its links");
        }
        if (pongs < pingsSent) {
            problems.add((pingsSent - pongs) + " of " + pingsSent + " pings got no response");
        }
        if (owed > 0) {
            problems.add(owed + " of " + (owed + delivered) + " deliveries did not happen");
        }
        snapshotProblem.ifPresent(problems::add);
        if (!problems.isEmpty()) {
            clock.overload().ifPresent(problems::add);
        }
        if (twice) {
            problems.add("a peer received a message twice");
        }
        if (published == 0) {
            problems.add("no message was published");
        }
        return problems;
    }

    private double median() {
        return Statistics.median(rtts, rtt -> (double) rtt.toNanos()) / 1e6;
    }
}
