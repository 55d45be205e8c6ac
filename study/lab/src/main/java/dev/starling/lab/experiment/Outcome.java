package dev.starling.lab.experiment;

import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The measurements of one run: named numbers and named rows of numbers, in a fixed order. NaN marks an event that did
 * not occur. Equal outcomes may differ in their {@link Costs}, which depend on the machine.
 */
public final class Outcome {
    public static final String HEAP_BYTES = "heapBytes";
    private static final String HEAP_BYTES_PER_HOST = "heapBytesPerHost";
    private static final String CPU_SECONDS = "cpuSeconds";
    private static final Set<String> COSTS = Set.of(CPU_SECONDS, HEAP_BYTES, HEAP_BYTES_PER_HOST);

    /**
     * A named measurement.
     *
     * @param numbers one element for a number, or any count for a row
     * @param row whether the value is a row
     */
    public record Value(String name, double[] numbers, boolean row) {
        /** Returns the number, or the first element of the row. */
        public double number() {
            return numbers[0];
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Value that
                    && name.equals(that.name)
                    && row == that.row
                    && Arrays.equals(numbers, that.numbers);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + Arrays.hashCode(numbers);
        }

        @Override
        public String toString() {
            return name + "=" + (row ? Arrays.toString(numbers) : String.valueOf(numbers[0]));
        }
    }

    private final long seed;
    private final List<Value> values = new ArrayList<>();
    private String traceHash = "";

    /** Creates an empty outcome. */
    public Outcome(long seed) {
        this.seed = seed;
    }

    /** Returns the seed of the run. */
    public long seed() {
        return seed;
    }

    /** Adds a number. */
    public Outcome with(String name, double number) {
        values.add(new Value(name, new double[] {number}, false));
        return this;
    }

    /** Adds a row. */
    public Outcome with(String name, double[] row) {
        values.add(new Value(name, row.clone(), true));
        return this;
    }

    /** Adds the number of {@code events} of a simulated world, and their hash. */
    public Outcome withTrace(SimulatedWorld world) {
        return with("events", (double) world.eventCount()).withTraceHash(world.traceHash());
    }

    public Outcome withTraceHash(String hash) {
        traceHash = hash;
        return this;
    }

    /** Adds the CPU time of the run. */
    public Outcome withCpu(Costs costs) {
        return with(CPU_SECONDS, costs.cpuSeconds());
    }

    /** Adds the live heap, in total and for each of some hosts. */
    public Outcome withHeap(int hosts) {
        long bytes = Costs.liveHeapBytes();
        long perHost = bytes / hosts;
        return with(HEAP_BYTES, (double) bytes).with(HEAP_BYTES_PER_HOST, (double) perHost);
    }

    /** Returns the hash of the simulator's events, or an empty string if the run has none. */
    public String traceHash() {
        return traceHash;
    }

    /** Returns the measurements that are equal on every machine, in order. */
    public List<Value> repeatableValues() {
        return values.stream().filter(value -> !COSTS.contains(value.name())).toList();
    }

    /** Returns the measurements in order. */
    public List<Value> values() {
        return List.copyOf(values);
    }

    /**
     * Returns the number with this name.
     *
     * @throws IllegalArgumentException if there is no such measurement
     */
    public double number(String name) {
        return value(name).number();
    }

    /** Returns the row with this name. */
    public double[] row(String name) {
        return value(name).numbers().clone();
    }

    private Value value(String name) {
        for (Value value : values) {
            if (value.name().equals(name)) {
                return value;
            }
        }
        throw new IllegalArgumentException("nothing named " + name + " was measured; the measurements are " + values);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Outcome that
                && seed == that.seed
                && traceHash.equals(that.traceHash)
                && repeatableValues().equals(that.repeatableValues());
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(seed) + repeatableValues().hashCode();
    }

    @Override
    public String toString() {
        return "seed " + seed + " " + values;
    }
}
