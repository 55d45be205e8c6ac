package dev.starling.testbed;

import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Edge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;

/** Dials the links of a {@link StreamJob} concurrently, since thousands in turn would take hours. */
final class LinkDialer {
    private static final Duration STEP = Duration.ofMillis(10);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);
    /** Concurrent dials in virtual time. Real handshakes compete for the CPU, so their limit is lower. */
    private static final int SIMULATED_BATCH = 500;

    private static final int REAL_BATCH_MAX = 48;
    private static final int REAL_BATCH_MIN = 3;

    private final World world;
    private final JobClock clock;
    private final Progress progress;
    private final BiPredicate<Edge, Duration> dial;

    /** @param dial establishes one link within a timeout, and returns whether it is up */
    LinkDialer(World world, JobClock clock, Progress progress, BiPredicate<Edge, Duration> dial) {
        this.world = world;
        this.clock = clock;
        this.progress = progress;
        this.dial = dial;
    }

    /** Dials until all links are up, or no further one has come up within the timeout. Returns whether all are up. */
    boolean dialAll(List<Edge> edges, Duration timeout) {
        JobClock.Deadline deadline = clock.deadline(timeout);
        List<Edge> left = dialOnce(edges, timeout);
        while (!left.isEmpty()) {
            deadline.progress(edges.size() - left.size());
            if (deadline.hasPassed()) {
                return false;
            }
            world.sleep(RETRY_INTERVAL);
            left = dialInBatches(left, edges.size(), timeout);
        }
        return true;
    }

    /** Dials each link once, and returns those that failed. */
    List<Edge> dialOnce(List<Edge> edges, Duration timeout) {
        return dialInBatches(edges, edges.size(), timeout);
    }

    /** Real batches grow only while the machine keeps up, because otherwise all their handshakes time out together. */
    private List<Edge> dialInBatches(List<Edge> edges, int total, Duration timeout) {
        List<Edge> failed = new ArrayList<>();
        int realBatch = REAL_BATCH_MIN;
        for (int begin = 0; begin < edges.size(); ) {
            int end = Math.min(edges.size(), begin + (world instanceof SimulatedWorld ? SIMULATED_BATCH : realBatch));
            Duration lag = clock.lag();
            int done = total - edges.size() + begin - failed.size();
            failed.addAll(dialBatch(
                    edges.subList(begin, end), timeout, linked -> progress.at("linking", done + linked, total)));
            realBatch = Math.clamp(
                    clock.wasSlowSince(lag) ? realBatch / 2 : realBatch * 2L, REAL_BATCH_MIN, REAL_BATCH_MAX);
            progress.at("linking", total - edges.size() + end - failed.size(), total);
            begin = end;
        }
        return failed;
    }

    private List<Edge> dialBatch(List<Edge> edges, Duration timeout, IntConsumer reportLinked) {
        List<Pending<Boolean>> results = new ArrayList<>();
        AtomicInteger made = new AtomicInteger();
        for (Edge edge : edges) {
            Pending<Boolean> result = world.pending();
            world.spawn("link", () -> {
                boolean linked = dial.test(edge, timeout);
                made.addAndGet(linked ? 1 : 0);
                result.complete(linked);
            });
            results.add(result);
        }
        List<Edge> failed = new ArrayList<>();
        for (int i = 0; i < edges.size(); i++) {
            // A simulated batch computes for seconds, and only a report of progress can cancel it.
            JobClock.Deadline deadline = clock.deadline(timeout.multipliedBy(2));
            Optional<Boolean> linked = Optional.empty();
            while (linked.isEmpty() && !deadline.hasPassed()) {
                reportLinked.accept(made.get());
                linked = results.get(i).await(STEP);
            }
            if (!linked.orElse(false)) {
                failed.add(edges.get(i));
            }
        }
        return failed;
    }
}
