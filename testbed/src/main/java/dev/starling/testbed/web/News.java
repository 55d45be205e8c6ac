package dev.starling.testbed.web;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayList;
import java.util.List;

/**
 * What happens seldom and has to be known for good: peers that come and go, what is published, given and asked for. The log has a
 * hundred messages for each of these, and forgets them together when nobody reads. Safe for several threads.
 */
final class News {
    private static final int WAITING_MAX = 1 << 18;

    private final long from;
    private List<Observation> waiting = new ArrayList<>();
    private long missed;

    /** Follows a log from now on. */
    News(ObservationLog log) {
        synchronized (log) {
            from = log.count();
            log.follow(this::saw);
        }
    }

    /** Whether an observation with this number in the log is told here. */
    boolean tells(long number, Observation observation) {
        return number >= from && !isTraffic(observation);
    }

    private static boolean isTraffic(Observation observation) {
        return observation instanceof Observation.Sent
                || observation instanceof Observation.Received
                || observation instanceof Observation.Lost;
    }

    private void saw(Observation observation) {
        if (!isTraffic(observation)) {
            keep(observation);
        }
    }

    private synchronized void keep(Observation observation) {
        if (waiting.size() < WAITING_MAX) {
            waiting.add(observation);
        } else {
            missed++;
        }
    }

    /** All since the last time. */
    synchronized List<Observation> take() {
        List<Observation> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }

    /** How many were too many. */
    synchronized long missed() {
        return missed;
    }
}
