package dev.starling.testbed.web;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayList;
import java.util.List;

/**
 * Buffers the infrequent observations that must not be lost: peers and links that come and go, publications, deliveries
 * and commands. The log has a hundred traffic observations for each of these, and overwrites both kinds while no client
 * reads. It is thread-safe.
 */
final class LifecycleEventBuffer {
    private static final int WAITING_MAX = 1 << 18;

    private final long from;
    private List<Observation> waiting = new ArrayList<>();
    private long missed;

    /** Subscribes to a log. */
    LifecycleEventBuffer(ObservationLog log) {
        synchronized (log) {
            from = log.oldest();
            log.follow(this::saw);
        }
    }

    /** Returns whether this buffer delivers the observation with this number in the log. */
    boolean covers(long number, Observation observation) {
        return number >= from && !isTraffic(observation);
    }

    private static boolean isTraffic(Observation observation) {
        return observation instanceof Observation.Sent
                || observation instanceof Observation.Received
                || observation instanceof Observation.Lost;
    }

    private void saw(Observation observation) {
        if (!isTraffic(observation)) {
            add(observation);
        }
    }

    private synchronized void add(Observation observation) {
        if (waiting.size() < WAITING_MAX) {
            waiting.add(observation);
        } else {
            missed++;
        }
    }

    /** Returns and clears the buffered observations. */
    synchronized List<Observation> take() {
        List<Observation> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    /** Returns the number of observations dropped because the buffer was full. */
    synchronized long missed() {
        return missed;
    }
}
