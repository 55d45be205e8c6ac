package dev.starling.nat.traversal;

import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Ports to open towards a NAT that chooses its own at random: each of a range with the same chance, none twice. */
public final class RandomPorts {
    static final int MIN = 1024;
    private static final int MAX = 65_535;

    private final int low;
    private final int count;
    private final Set<Integer> drawn = new HashSet<>();

    /** None drawn yet, of all from 1024 on. */
    public RandomPorts() {
        this(MIN, MAX);
    }

    /** None drawn yet, of those from the one to the other. */
    RandomPorts(int low, int high) {
        this.low = low;
        count = high - low + 1;
    }

    /** Whether all have been drawn. */
    boolean isEmpty() {
        return drawn.size() == count;
    }

    /**
     * Draws another port.
     *
     * @throws IllegalStateException when all have been drawn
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
