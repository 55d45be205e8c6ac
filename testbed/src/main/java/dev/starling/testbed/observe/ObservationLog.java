package dev.starling.testbed.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last observations, the oldest going first. Each has a number, counted from 0; readers ask for what follows the last
 * that they have seen. Safe for several threads; a reader never holds up the writers.
 */
public final class ObservationLog implements Watch {
    /**
     * Some observations in a row.
     *
     * @param first the number of the first one
     * @param next what to ask for the next time
     * @param missed how many between what was asked for and {@code first} are no longer there
     */
    public record Batch(long first, List<Observation> observations, long next, long missed) {}

    private record Load(long message, String item) {}

    private final @Nullable Observation[] ring;
    /** By the number of the message; half as many as observations, since each message has two. */
    private final @Nullable Load[] loads;

    private final List<Watch> followers = new ArrayList<>(2);
    private final StandingSeeds seeds = new StandingSeeds();
    private long count;

    /**
     * An empty log.
     *
     * @param capacity how many are kept, at least 1
     */
    public ObservationLog(int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("a log keeps at least one observation, not " + capacity);
        }
        ring = new Observation[capacity];
        loads = new Load[capacity / 2 + 1];
    }

    @Override
    public synchronized void saw(Observation observation) {
        ring[(int) (count++ % ring.length)] = observation;
        seeds.saw(observation);
        followers.forEach(follower -> follower.saw(observation));
    }

    @Override
    public synchronized void carries(long message, String item) {
        loads[(int) (message % loads.length)] = new Load(message, item);
    }

    /** The item that one of the latest messages has in it. */
    public synchronized Optional<String> itemOf(long message) {
        Load load = loads[(int) (message % loads.length)];
        return load != null && load.message == message ? Optional.of(load.item) : Optional.empty();
    }

    /** One more who is told of each observation from now on, by one thread at a time; must not block. */
    public synchronized void follow(Watch watch) {
        followers.add(watch);
    }

    /** How the seeds that run now came up, and then their links, however long ago that was: no table of peers has them. */
    public synchronized List<Observation> seeds() {
        return seeds.all();
    }

    /** How many there have been, and so the number that the next one gets. */
    public synchronized long count() {
        return count;
    }

    /** The number of the oldest one that is still there. */
    public synchronized long oldest() {
        return Math.max(0, count - ring.length);
    }

    /**
     * What comes from a number on.
     *
     * @param from a number; what lies before the oldest is skipped, and counted
     * @param most how many at most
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
