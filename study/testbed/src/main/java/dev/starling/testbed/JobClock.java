package dev.starling.testbed;

import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Measures a job's timeouts in the time during which its peers could run. All peers share one process, so a peer that
 * waits for the CPU has not failed. A heartbeat passes through the peers' event loops, and the clock slows down while
 * the heartbeat is late. Background traffic that sleeps on this clock slows down with it.
 *
 * <p>In the simulator, this is the virtual clock. Deadlines are fixed there and nothing is repeated, so that recordings
 * replay exactly. This class is thread-safe.
 */
public final class JobClock implements AutoCloseable {
    private static final Duration HEARTBEAT = Duration.ofMillis(50);
    private static final long LATE_NS = 2 * HEARTBEAT.toNanos();
    /** The clock never stops, so that a job with a blocked event loop still ends. */
    private static final int SLOWDOWN_MAX = 20;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    /** A shorter delay does not explain why an operation has failed. */
    private static final Duration LAG_MIN = Duration.ofSeconds(1);

    private static final int ATTEMPTS_MAX = 5;

    private final World world;
    private final boolean real;
    private boolean running;
    private long heartbeatNs;
    private long lagNs;
    private Duration repairedLag = Duration.ZERO;

    /** Creates a clock that equals the world's until it is started. */
    public JobClock(World world) {
        this.world = world;
        real = !(world instanceof SimulatedWorld);
    }

    /** Starts a heartbeat through an event loop of the world's stream transports, unless one is running. */
    public synchronized void start() {
        if (real && !running) {
            // The driver opens no socket, and ends with the world.
            LinkLoop loop = InternalWorld.of(world).newLinkDriver().hostLoop();
            start(() -> {
                Pending<Boolean> reached = world.pending();
                loop.execute(() -> reached.complete(true));
                reached.await(PROBE_TIMEOUT);
            });
        }
    }

    /**
     * Starts the heartbeat, unless it is running.
     *
     * @param probe blocks until an event loop has run
     */
    public synchronized void start(Runnable probe) {
        if (!real || running) {
            return;
        }
        running = true;
        heartbeatNs = world.elapsed().toNanos();
        world.spawn("job clock", () -> {
            while (beat()) {
                try {
                    probe.run();
                } catch (PeerException busyOrKilled) {
                    // Only the duration of the probe matters.
                }
                world.sleep(HEARTBEAT);
            }
        });
    }

    private synchronized boolean beat() {
        long nowNs = world.elapsed().toNanos();
        lagNs = lagAt(nowNs);
        heartbeatNs = nowNs;
        return running;
    }

    private long lagAt(long nowNs) {
        long lateNs = running ? Math.max(0, nowNs - heartbeatNs - LATE_NS) : 0;
        return lagNs + lateNs - lateNs / SLOWDOWN_MAX;
    }

    /** Returns the world's time minus the {@link #lag}. It never decreases. */
    public synchronized Duration now() {
        Duration elapsed = world.elapsed();
        return elapsed.minusNanos(lagAt(elapsed.toNanos()));
    }

    /** Returns the total time that the peers have spent waiting for the machine. */
    public synchronized Duration lag() {
        return Duration.ofNanos(lagAt(world.elapsed().toNanos()));
    }

    /** Returns whether the machine has been slow enough to explain a timeout, since {@link #lag} had this value. */
    public boolean wasSlowSince(Duration earlierLag) {
        return lag().minus(earlierLag).compareTo(LAG_MIN) >= 0;
    }

    /** Runs a repair if the machine has been slow since the last one, because links then time out. */
    public void afterOverload(Runnable repair) {
        synchronized (this) {
            if (!wasSlowSince(repairedLag)) {
                return;
            }
            repairedLag = lag();
        }
        repair.run();
    }

    /** Describes the overload, if the peers have waited for more than a quarter of the run. */
    public Optional<String> overload() {
        Duration lag = lag();
        Duration elapsed = world.elapsed();
        return wasSlowSince(Duration.ZERO) && lag.multipliedBy(4).compareTo(elapsed) > 0
                ? Optional.of("this machine is too slow or too busy: the peers waited for the CPU for "
                        + lag.toSeconds() + " of " + elapsed.toSeconds()
                        + " s; stop other programs, or use fewer --peers or --simulated")
                : Optional.empty();
    }

    /** Sleeps until this clock has advanced by the duration. */
    public void sleep(Duration duration) {
        Deadline end = deadline(duration);
        world.sleep(duration);
        while (!end.hasPassed()) {
            world.sleep(HEARTBEAT);
        }
    }

    /** Returns the result, or empty if this clock has advanced by the timeout first. */
    public <T> Optional<T> await(Pending<T> pending, Duration timeout) {
        Deadline end = deadline(timeout);
        Optional<T> result = pending.await(timeout);
        while (result.isEmpty() && !end.hasPassed()) {
            result = pending.await(HEARTBEAT);
        }
        return result;
    }

    /**
     * Runs an operation, and repeats it a few times if it times out while the machine is slow. The protocols' own timeouts
     * follow the world's clock, and a socket that is not read in time drops datagrams.
     */
    public <T> T retry(Supplier<T> operation, Predicate<T> timedOut) {
        for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
            Duration before = lag();
            try {
                T result = operation.get();
                if (!timedOut.test(result) || !wasSlowSince(before)) {
                    return result;
                }
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.TIMEOUT || !wasSlowSince(before)) {
                    throw e;
                }
            }
        }
        return operation.get();
    }

    /** Like {@link #retry(Supplier, Predicate)}, for an operation that reports a timeout by throwing. */
    public <T> T retry(Supplier<T> operation) {
        return retry(operation, _ -> false);
    }

    /** Returns a deadline that passes after this long without progress. */
    public Deadline deadline(Duration timeout) {
        return new Deadline(timeout);
    }

    /** The deadline of one step. It belongs to one thread. */
    public final class Deadline {
        private final Duration timeout;
        private Duration end;
        private long doneMax;

        private Deadline(Duration timeout) {
            this.timeout = timeout;
            end = now().plus(timeout);
        }

        /** Restarts the timeout if more work is done than ever before. */
        public void progress(long done) {
            if (real && done > doneMax) {
                doneMax = done;
                end = now().plus(timeout);
            }
        }

        /** Returns the remaining time, which is negative after the deadline. */
        public Duration left() {
            return end.minus(now());
        }

        public boolean hasPassed() {
            return !left().isPositive();
        }
    }

    /** Stops the heartbeat. */
    @Override
    public synchronized void close() {
        beat();
        running = false;
    }
}
