package dev.starling.testbed.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the most recent observations. They are numbered from 0, and readers request those after the last one
 * that they have seen. It is thread-safe, and a slow reader never blocks the writers.
 */
public final class ObservationLog implements Watch {
    /**
     * A sequence of consecutive observations.
     *
     * @param first the number of the first one
     * @param next the number to request next
     * @param missed how many observations between the requested number and {@code first} were overwritten
     */
    public record Batch(long first, List<Observation> observations, long next, long missed) {}

    private record CarriedItem(long message, String item) {}

    private final @Nullable Observation[] ring;
    /**
     * The items that messages carry, by message number. It has half the ring's size, because each message causes two
     * observations.
     */
    private final @Nullable CarriedItem[] loads;

    private final List<Watch> followers = new ArrayList<>(2);
    private final BootstrapNodeTracker seeds = new BootstrapNodeTracker();
    private long count;

    /**
     * Creates an empty log.
     *
     * @param capacity the number of observations retained; with 0, the peers are not observed at all
     */
    public ObservationLog(int capacity) {
        ring = new Observation[capacity];
        loads = new CarriedItem[capacity / 2 + 1];
    }

    @Override
    public synchronized void saw(Observation observation) {
        if (!on()) {
            return;
        }
        ring[(int) (count++ % ring.length)] = observation;
        seeds.saw(observation);
        followers.forEach(follower -> follower.saw(observation));
    }

    @Override
    public boolean on() {
        return ring.length > 0;
    }

    @Override
    public synchronized void carries(long message, String item) {
        loads[(int) (message % loads.length)] = new CarriedItem(message, item);
    }

    /** Returns the item that a recent message carries. */
    public synchronized Optional<String> itemOf(long message) {
        CarriedItem load = loads[(int) (message % loads.length)];
        return load != null && load.message == message ? Optional.of(load.item) : Optional.empty();
    }

    /** Adds an observer of all future observations. It is called by one thread at a time and must not block. */
    public synchronized void follow(Watch watch) {
        followers.add(watch);
    }

    /**
     * Returns the start events of the running bootstrap nodes and then of their links, however old they are. The table
     * of peers does not include bootstrap nodes.
     */
    public synchronized List<Observation> seeds() {
        return seeds.all();
    }

    /** Returns the total number of observations, which is also the number of the next one. */
    public synchronized long count() {
        return count;
    }

    /** Returns the number of the oldest retained observation. */
    public synchronized long oldest() {
        return Math.max(0, count - ring.length);
    }

    /**
     * Returns the observations starting at a number.
     *
     * @param from the first number; overwritten observations are skipped and counted
     * @param most the maximum number to return
     */
    public synchronized Batch since(long from, int most) {
        long first = Math.min(Math.max(from, Math.max(0, count - ring.length)), count);
        long next = Math.min(count, first + most);
        List<Observation> found = new ArrayList<>((int) (next - first));
        for (long number = first; number < next; number++) {
            Observation observation = ring[(int) (number % ring.length)];
            if (observation != null) {
                found.add(observation);
            }
        }
        return new Batch(first, found, next, Math.max(0, first - Math.max(0, from)));
    }
}
