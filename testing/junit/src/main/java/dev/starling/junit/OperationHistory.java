package dev.starling.junit;

import dev.starling.junit.HistoryOperation.Moment;
import dev.starling.junit.HistoryOperation.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations of an application's clients, which must be linearizable: each appears to take effect at one instant between its call and
 * its return, with the output that a sequential model gives. The history is an invariant of its {@link Simulation}, and a violation shows
 * the operations that conflict.
 *
 * <p>Events at the same virtual time have the order in which they were recorded. Keys, inputs, outputs and states must be immutable values
 * with {@code equals} and {@code hashCode}, such as records. Reports use their {@code toString}.
 *
 * <p>No method blocks. This class is not thread-safe; use it only in the test method and in the simulation's tasks.
 *
 * @param <I> the type of an operation's input
 * @param <O> the type of an operation's output
 */
public final class OperationHistory<I, O> {
    /**
     * The effect of one operation on a model.
     *
     * @param state the state after the operation
     * @param output the output that the client must get
     */
    public record Step<S, O>(S state, @Nullable O output) {}

    /**
     * An operation that has begun. Until it ends, its outcome is unknown: it may take effect once at any later time, or never. Leave it
     * open after a timeout.
     */
    public static final class Call<O> {
        private final OperationHistory<?, O>.Partition partition;
        private final int index;

        private Call(OperationHistory<?, O>.Partition partition, int index) {
            this.partition = partition;
            this.index = index;
        }

        /**
         * Records that the operation has taken effect and returned this output.
         *
         * @throws IllegalStateException if it has already ended
         */
        public void complete(@Nullable O output) {
            partition.end(index, Outcome.COMPLETED, output);
        }

        /**
         * Records that the operation has not taken effect, and certainly never will.
         *
         * @throws IllegalStateException if it has already ended
         */
        public void fail() {
            partition.end(index, Outcome.FAILED, null);
        }
    }

    private static final long DEFAULT_STEPS_MAX = 1_000_000;

    private final Simulation simulation;
    private final Supplier<LinearizationSearch<?, I>> searches;
    private final Map<Optional<Object>, Partition> partitions = new LinkedHashMap<>();
    private long stepsMax = DEFAULT_STEPS_MAX;
    private long events;

    private OperationHistory(Simulation simulation, Supplier<LinearizationSearch<?, I>> searches) {
        this.simulation = simulation;
        this.searches = searches;
    }

    /**
     * Creates an empty history, and adds the invariant "{@code name} is linearizable" to the simulation.
     *
     * @param initial the model's state before the first operation
     * @param model a pure function from a state and an input to the operation's effect. It must accept every input in every state
     */
    public static <S, I, O> OperationHistory<I, O> linearizable(
            Simulation simulation, String name, S initial, BiFunction<S, I, Step<S, O>> model) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(initial, "initial");
        Objects.requireNonNull(model, "model");
        OperationHistory<I, O> history =
                new OperationHistory<>(simulation, () -> new LinearizationSearch<>(initial, model));
        simulation.invariant(name + " is linearizable", history::check);
        return history;
    }

    /**
     * Limits the work for one check of one key, and returns this history. A step is a call of the model, or a comparison with an order
     * that was tried before. A check that needs more steps fails the run. The default is 1,000,000.
     *
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public OperationHistory<I, O> stepsMax(long steps) {
        if (steps < 1) {
            throw new IllegalArgumentException("stepsMax must be at least 1, but is " + steps);
        }
        stepsMax = steps;
        return this;
    }

    /**
     * Records that a client is about to send an operation.
     *
     * @param client the name in reports. A client may have several open operations
     * @throws IllegalStateException if earlier operations have a key
     */
    public Call<O> begin(String client, I input) {
        return partition(Optional.empty()).begin(client, input);
    }

    /**
     * Like {@link #begin(String, Object)}, for one of several independent objects. Each key has its own state of the model, and is checked
     * separately.
     *
     * @throws IllegalStateException if earlier operations have no key
     */
    public Call<O> begin(String client, Object key, I input) {
        return partition(Optional.of(Objects.requireNonNull(key, "key"))).begin(client, input);
    }

    private Partition partition(Optional<Object> key) {
        if (!partitions.isEmpty() && partitions.containsKey(Optional.empty()) == key.isPresent()) {
            throw new IllegalStateException(
                    "a history cannot mix operations with and without a key; pass a key to every call of OperationHistory.begin, or to none");
        }
        return partitions.computeIfAbsent(
                key,
                unused -> new Partition(key.map(one -> " on the key " + one).orElse("")));
    }

    private void check() {
        for (Partition partition : partitions.values()) {
            partition.check();
        }
    }

    private Moment nextMoment() {
        return new Moment(++events, simulation.now().toMillis());
    }

    /** The operations on one key, in the order in which they began. */
    private final class Partition {
        private static final long UNCHANGED = Long.MAX_VALUE;

        private final String scope;
        private final List<HistoryOperation<I>> operations = new ArrayList<>();
        private final LinearizationSearch<?, I> search = searches.get();
        private long changedFrom = UNCHANGED;

        Partition(String scope) {
            this.scope = scope;
        }

        Call<O> begin(String client, I input) {
            operations.add(HistoryOperation.open(
                    Objects.requireNonNull(client, "client"), Objects.requireNonNull(input, "input"), nextMoment()));
            return new Call<>(this, operations.size() - 1);
        }

        void end(int index, Outcome outcome, @Nullable O output) {
            HistoryOperation<I> operation = operations.get(index);
            if (operation.outcome() != Outcome.UNKNOWN) {
                throw new IllegalStateException("the operation " + operation.input() + " of " + operation.client()
                        + " has already ended; call either complete or fail, and only once");
            }
            operations.set(index, operation.end(outcome, output, nextMoment()));
            changedFrom = Math.min(changedFrom, operation.began().order());
        }

        void check() {
            if (changedFrom == UNCHANGED) {
                return;
            }
            changedFrom = switch (search.check(operations, changedFrom, stepsMax)) {
                case LINEARIZABLE -> UNCHANGED;
                case VIOLATED ->
                    throw new AssertionError(
                            HistoryConflict.reduce(operations, search, stepsMax).describe(scope));
                case UNDECIDED -> throw undecided();
            };
        }

        private AssertionError undecided() {
            long unknown = operations.stream()
                    .filter(operation -> operation.outcome() == Outcome.UNKNOWN)
                    .count();
            return new AssertionError(
                    "the check is undecided after " + stepsMax + " steps, so the application may be correct. Of "
                            + operations.size() + " operations" + scope + ", " + unknown
                            + " have an unknown outcome. Use more keys or fewer concurrent operations, or raise OperationHistory.stepsMax");
        }
    }
}
