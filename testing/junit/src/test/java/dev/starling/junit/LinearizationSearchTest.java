package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.HistoryOperation.Moment;
import dev.starling.junit.HistoryOperation.Outcome;
import dev.starling.junit.LinearizationSearch.Verdict;
import dev.starling.junit.OperationHistory.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the search and the reduction with an oracle that tries every order of a seeded history. */
class LinearizationSearchTest {
    private static final int SEEDS = 500;
    private static final int OPERATIONS = 7;

    /** The inputs are 0 to 3, of which 0 reads or dequeues. */
    enum Model {
        REGISTER,
        COMPARE_AND_SET,
        COUNTER,
        QUEUE;

        Step<Integer, Integer> apply(int state, int input) {
            if (input == 0 && this != QUEUE) {
                return new Step<>(state, state);
            }
            return switch (this) {
                case REGISTER -> new Step<>(input, 0);
                case COMPARE_AND_SET -> state == input - 1 ? new Step<>(input % 3, 1) : new Step<>(state, 0);
                case COUNTER -> new Step<>(state + input, state);
                case QUEUE -> input == 0 ? new Step<>(state / 10, state % 10) : new Step<>(enqueue(state, input), 0);
            };
        }

        private static int enqueue(int digits, int digit) {
            return digits == 0 ? digit : enqueue(digits / 10, digit) * 10 + digits % 10;
        }
    }

    @ParameterizedTest
    @EnumSource
    void each_verdict_on_a_growing_history_is_right_and_each_conflict_is_true_and_minimal(Model model) {
        int violated = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            violated += endsInViolation(model, new SplittableRandom(seed)) ? 1 : 0;
        }
        assertThat(violated).isBetween(SEEDS / 5, SEEDS * 4 / 5);
    }

    /** Operations begin, take effect and end at random times. Some report a wrong outcome, and some none. */
    private static boolean endsInViolation(Model model, SplittableRandom random) {
        LinearizationSearch<Integer, Integer> search = new LinearizationSearch<>(0, model::apply);
        List<HistoryOperation<Integer>> history = new ArrayList<>();
        Integer[] outputs = new Integer[OPERATIONS];
        int state = 0;
        long changedFrom = Long.MAX_VALUE;
        for (int order = 1; order <= 5 * OPERATIONS; order++) {
            Moment now = new Moment(order, 0);
            int i = Math.min(OPERATIONS - 1, Math.max(0, history.size() - random.nextInt(5)));
            if (i == history.size()) {
                history.add(HistoryOperation.open("client", Math.max(0, random.nextInt(-2, 4)), now));
            } else if (outputs[i] == null) {
                Step<Integer, Integer> step = model.apply(state, history.get(i).input());
                state = random.nextInt(8) == 0 ? state : step.state();
                outputs[i] = random.nextInt(8) == 0 ? Integer.valueOf(random.nextInt(4)) : step.output();
            } else if (history.get(i).outcome() == Outcome.UNKNOWN && random.nextBoolean()) {
                Outcome outcome = random.nextInt(8) == 0 ? Outcome.FAILED : Outcome.COMPLETED;
                history.set(i, history.get(i).end(outcome, outputs[i], now));
                changedFrom = Math.min(changedFrom, history.get(i).began().order());
            }
            if (changedFrom != Long.MAX_VALUE && random.nextInt(3) == 0) {
                Verdict expected = oracle(model, 0, history) ? Verdict.LINEARIZABLE : Verdict.VIOLATED;
                assertThat(search.check(history, changedFrom, Long.MAX_VALUE))
                        .as("%s", history)
                        .isEqualTo(expected);
                changedFrom = Long.MAX_VALUE;
                if (expected == Verdict.VIOLATED) {
                    long stepsMax = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(50);
                    assertExplains(model, history, HistoryConflict.reduce(history, search, stepsMax));
                    return true;
                }
            }
        }
        return false;
    }

    private static void assertExplains(
            Model model, List<HistoryOperation<Integer>> history, HistoryConflict<Integer> conflict) {
        List<HistoryOperation<Integer>> relaxed = new ArrayList<>(history);
        relaxed.subList(conflict.unexamined(), relaxed.size())
                .replaceAll(one -> conflict.operations().contains(one) ? one : one.withUnknownOutcome());
        assertThat(oracle(model, 0, relaxed)).as("%s", relaxed).isFalse();
        for (HistoryOperation<Integer> needed : conflict.operations()) {
            List<HistoryOperation<Integer>> smaller = new ArrayList<>(relaxed);
            smaller.set(smaller.indexOf(needed), needed.withUnknownOutcome());
            assertThat(oracle(model, 0, smaller)).as("%s", smaller).isTrue();
        }
    }

    private static boolean oracle(Model model, int state, List<HistoryOperation<Integer>> left) {
        long firstReturn = Long.MAX_VALUE;
        for (HistoryOperation<Integer> operation : left) {
            if (operation.outcome() == Outcome.COMPLETED) {
                firstReturn = Math.min(firstReturn, operation.ended().order());
            }
        }
        if (firstReturn == Long.MAX_VALUE) {
            return true;
        }
        for (int i = 0; i < left.size(); i++) {
            List<HistoryOperation<Integer>> rest = new ArrayList<>(left);
            HistoryOperation<Integer> next = rest.remove(i);
            Step<Integer, Integer> step = model.apply(state, next.input());
            boolean fits = next.outcome() == Outcome.UNKNOWN
                    || (next.outcome() == Outcome.COMPLETED && Objects.equals(step.output(), next.output()));
            if (fits && next.began().order() < firstReturn && oracle(model, step.state(), rest)) {
                return true;
            }
        }
        return false;
    }
}
