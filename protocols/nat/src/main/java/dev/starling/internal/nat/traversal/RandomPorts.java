package dev.starling.internal.nat.traversal;

import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Draws ports uniformly from a range without repetition, to probe a NAT that assigns random ports. */
public final class RandomPorts {
    static final int MIN = 1024;
    private static final int MAX = 65_535;

    private final int low;
    private final int count;
    private final Set<Integer> drawn = new HashSet<>();

    /** Creates a source for all ports from 1024 upwards. */
    public RandomPorts() {
        this(MIN, MAX);
    }

    /** Creates a source for the ports from {@code low} to {@code high}, inclusive. */
    RandomPorts(int low, int high) {
        this.low = low;
        count = high - low + 1;
    }

    /** Returns whether all ports have been drawn. */
    boolean isEmpty() {
        return drawn.size() == count;
    }

    /**
     * Draws the next port.
     *
     * @throws IllegalStateException if all ports have been drawn
     */
    public int next(RandomGenerator random) {
        if (isEmpty()) {
            throw new IllegalStateException("there are no more ports");
        }
        while (true) {
            int port = low + random.nextInt(count);
            if (drawn.add(port)) {
                return port;
            }
        }
    }
}
