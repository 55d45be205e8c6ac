package dev.starling.junit;

import dev.starling.junit.HistoryOperation.Outcome;
import dev.starling.junit.OperationHistory.Step;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Decides whether the operations on one object are linearizable, by just-in-time linearization (Lowe, "Testing for Linearizability").
 * Each return is a level of the search. The returning operation takes effect there unless it already has, possibly after some other open
 * operations. The search advances as soon as it has passed a level, and tries that level's alternatives only when it has to backtrack.
 *
 * <p>Operations with an unknown outcome stay open forever, so each could double the work. Two rules avoid that for most models. Of those
 * with equal inputs, only the first unused one is tried. A configuration is dropped if an otherwise equal one has used a subset of them.
 */
final class LinearizationSearch<S, I> {
    enum Verdict {
        LINEARIZABLE,
        VIOLATED,
        UNDECIDED
    }

    /** A state of the model, and the later returns whose operations have already taken effect. */
    private record Position<S>(S state, Set<Long> early) {}

    /** A position, and one bit for each operation with an unknown outcome that has taken effect. */
    private record Configuration<S>(Position<S> position, BigInteger used) {
        Configuration(S state, Set<Long> early, BigInteger used) {
            this(new Position<>(state, Set.copyOf(early)), used);
        }
    }

    private final BiFunction<S, I, ? extends Step<S, ?>> model;
    private final List<Configuration<S>> start;
    private final List<Level> levels = new ArrayList<>();
    private final List<I> unknownInputs = new ArrayList<>();
    private long steps;

    LinearizationSearch(S initial, BiFunction<S, I, ? extends Step<S, ?>> model) {
        this.model = model;
        start = List.of(new Configuration<>(initial, Set.of(), BigInteger.ZERO));
    }

    /**
     * Checks a history, and reuses the work for its unchanged beginning.
     *
     * @param operations all operations, in the order in which they began
     * @param changedFrom the order of the earliest call whose outcome has changed since the last check, or 0
     */
    Verdict check(List<HistoryOperation<I>> operations, long changedFrom, long stepsMax) {
        rebuildLevels(operations, changedFrom);
        steps = 0;
        // The levels after this one have nothing left to try.
        int depth = levels.size() - 1;
        while (lastExits().isEmpty()) {
            if (depth < 0) {
                return Verdict.VIOLATED;
            }
            if (steps >= stepsMax) {
                return Verdict.UNDECIDED;
            }
            Level level = levels.get(depth);
            int exits = level.exits.size();
            if (!level.tryNext()) {
                depth--;
            } else if (level.exits.size() > exits) {
                depth++;
            }
        }
        return Verdict.LINEARIZABLE;
    }

    /** Returns the work of the last check. */
    long steps() {
        return steps;
    }

    private List<Configuration<S>> lastExits() {
        return levels.isEmpty() ? start : levels.getLast().exits;
    }

    /** A level depends only on the operations that began before its return, so those before the change remain valid. */
    private void rebuildLevels(List<HistoryOperation<I>> operations, long changedFrom) {
        while (!levels.isEmpty() && levels.getLast().returning.ended().order() > changedFrom) {
            levels.removeLast();
        }
        unknownInputs.clear();
        List<HistoryOperation<I>> open = new ArrayList<>();
        for (HistoryOperation<I> operation : operations) {
            addLevels(open, operation.began().order());
            if (operation.outcome() == Outcome.UNKNOWN) {
                unknownInputs.add(operation.input());
            } else if (operation.outcome() == Outcome.COMPLETED
                    && operation.ended().order() > changedFrom) {
                open.add(operation);
                open.sort(Comparator.comparingLong(one -> one.ended().order()));
            }
        }
        addLevels(open, Long.MAX_VALUE);
    }

    private void addLevels(List<HistoryOperation<I>> open, long before) {
        while (!open.isEmpty() && open.getFirst().ended().order() < before) {
            HistoryOperation<I> returning = open.removeFirst();
            levels.add(new Level(lastExits(), returning, List.copyOf(open), unknownInputs.size()));
        }
    }

    private Step<S, ?> apply(S state, I input) {
        steps++;
        return Objects.requireNonNull(
                model.apply(state, input), "the model returned null instead of an OperationHistory.Step");
    }

    /** The search at one return. Its entries are the exits of the level before it. */
    private final class Level {
        final HistoryOperation<I> returning;
        final List<Configuration<S>> exits = new ArrayList<>();
        private final List<Configuration<S>> entries;
        private final List<HistoryOperation<I>> concurrent;
        private final int unknownCount;
        private final Map<Position<S>, List<BigInteger>> visited = new HashMap<>();
        /** A queue finds short sequences first, and they make the longer ones redundant. */
        private final Queue<Configuration<S>> unexpanded = new ArrayDeque<>();

        private int entered;

        Level(
                List<Configuration<S>> entries,
                HistoryOperation<I> returning,
                List<HistoryOperation<I>> concurrent,
                int unknownCount) {
            this.entries = entries;
            this.returning = returning;
            this.concurrent = concurrent;
            this.unknownCount = unknownCount;
        }

        /** Returns false if nothing is left to try. */
        boolean tryNext() {
            if (entered < entries.size()) {
                visit(entries.get(entered++));
            } else if (!unexpanded.isEmpty()) {
                expand(unexpanded.remove());
            } else {
                return false;
            }
            return true;
        }

        /** Tries to pass this level without any other operation. */
        private void visit(Configuration<S> configuration) {
            if (!markVisited(configuration)) {
                return;
            }
            Position<S> position = configuration.position();
            if (position.early().contains(returning.ended().order())) {
                Set<Long> early = new HashSet<>(position.early());
                early.remove(returning.ended().order());
                exits.add(new Configuration<>(position.state(), early, configuration.used()));
                return;
            }
            unexpanded.add(configuration);
            Step<S, ?> step = apply(position.state(), returning.input());
            if (Objects.equals(step.output(), returning.output())) {
                exits.add(new Configuration<>(step.state(), position.early(), configuration.used()));
            }
        }

        /** Returns false if an earlier configuration makes this one redundant. */
        private boolean markVisited(Configuration<S> configuration) {
            List<BigInteger> earlier = visited.computeIfAbsent(configuration.position(), unused -> new ArrayList<>(1));
            for (BigInteger used : earlier) {
                steps++;
                if (used.andNot(configuration.used()).signum() == 0) {
                    return false;
                }
            }
            earlier.add(configuration.used());
            return true;
        }

        /** Lets each other open operation take effect first. */
        private void expand(Configuration<S> configuration) {
            Position<S> position = configuration.position();
            for (HistoryOperation<I> other : concurrent) {
                if (position.early().contains(other.ended().order())) {
                    continue;
                }
                Step<S, ?> step = apply(position.state(), other.input());
                if (Objects.equals(step.output(), other.output())) {
                    Set<Long> early = new HashSet<>(position.early());
                    early.add(other.ended().order());
                    visit(new Configuration<>(step.state(), early, configuration.used()));
                }
            }
            Set<I> tried = new HashSet<>();
            for (int i = 0; i < unknownCount; i++) {
                if (!configuration.used().testBit(i) && tried.add(unknownInputs.get(i))) {
                    S state = apply(position.state(), unknownInputs.get(i)).state();
                    visit(new Configuration<>(
                            state, position.early(), configuration.used().setBit(i)));
                }
            }
        }
    }
}
