package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What a main job has asked for and what came of it. The receivers may be counted from any thread. */
final class JobCounts {
    private static final Duration STEP = Duration.ofMillis(50);

    /** Older messages and round trips are in the sums only, so that a testbed can run for weeks. */
    private static final int KEPT_MAX = 10_000;

    private final Map<Bytes, Integer> receivers = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, Integer> eldest) {
            return size() > KEPT_MAX;
        }
    };

    private final Deque<Duration> rtts = new ArrayDeque<>();
    private int pongs;
    private int delivered;
    private int pingsSent;
    private int published;
    private int expected;
    private Optional<SnapshotResult> snapshot = Optional.empty();
    private boolean snapshotsHold = true;
    private final JobTraces traces;

    JobCounts(JobTraces traces) {
        this.traces = traces;
    }

    synchronized Optional<Duration> pinged(Optional<Duration> rtt) {
        pingsSent++;
        rtt.ifPresent(took -> {
            pongs++;
            rtts.addLast(took);
            if (rtts.size() > KEPT_MAX) {
                rtts.removeFirst();
            }
        });
        return rtt;
    }

    /** @param peers that it should have; where something is cut it has fewer, and is no picture of all */
    synchronized Optional<SnapshotResult> snapshot(int peers, Optional<SnapshotResult> taken) {
        snapshot = taken;
        snapshotsHold &= taken.filter(result -> result.conserved() && result.consistent())
                .filter(result -> result.report().processes().size() == peers)
                .isPresent();
        return taken;
    }

    synchronized void received(Bytes message) {
        delivered++;
        receivers.merge(message, 1, Integer::sum);
    }

    /** Waits until so many have received a message, or the time is over; how many have. */
    int awaitReceivers(Bytes message, int wanted, World world, Duration patience, Progress progress) {
        expect(wanted);
        Duration deadline = world.elapsed().plus(patience);
        while (receivers(message) < wanted && world.elapsed().compareTo(deadline) < 0) {
            progress.at("delivering", receivers(message), wanted);
            world.sleep(STEP);
        }
        progress.at("delivering", receivers(message), wanted);
        return receivers(message);
    }

    private synchronized void expect(int wanted) {
        published++;
        expected += wanted;
    }

    private synchronized int receivers(Bytes message) {
        return receivers.getOrDefault(message, 0);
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
                snapshotsHold && linksMissing == 0 && pingsSent == pongs && delivered == expected && published > 0,
                linksMissing);
    }

    private double median() {
        if (rtts.isEmpty()) {
            return Double.NaN;
        }
        long[] sorted = rtts.stream().mapToLong(Duration::toNanos).sorted().toArray();
        return sorted[sorted.length / 2] / 1e6;
    }
}
