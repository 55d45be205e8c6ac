package dev.starling.junit;

import dev.starling.junit.HistoryOperation.Moment;
import dev.starling.junit.HistoryOperation.Outcome;
import dev.starling.junit.LinearizationSearch.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The operations that explain why a history is not linearizable. The reduction never removes an operation, because a correct read looks
 * wrong without its write. It makes the outcome unknown instead, which can only allow more orders.
 *
 * @param operations those whose outcomes are needed for the conflict
 * @param unexamined the number of operations at the history's beginning that the reduction did not reach within its limit
 */
record HistoryConflict<I>(List<HistoryOperation<I>> operations, int unexamined) {
    /**
     * Begins with the latest operation, so that each attempt reuses the work for the earlier ones.
     *
     * @param search the search that has just found the violation. It cannot check this history again afterwards
     */
    static <I> HistoryConflict<I> reduce(
            List<HistoryOperation<I>> history, LinearizationSearch<?, I> search, long stepsMax) {
        List<HistoryOperation<I>> relaxed = new ArrayList<>(history);
        List<HistoryOperation<I>> needed = new ArrayList<>();
        long stepsLeft = stepsMax;
        for (int i = history.size() - 1; i >= 0; i--) {
            HistoryOperation<I> operation = history.get(i);
            if (operation.outcome() == Outcome.UNKNOWN) {
                continue;
            }
            relaxed.set(i, operation.withUnknownOutcome());
            Verdict verdict = search.check(relaxed, operation.began().order(), stepsLeft);
            stepsLeft -= search.steps();
            if (verdict == Verdict.UNDECIDED) {
                return new HistoryConflict<>(needed, i + 1);
            }
            if (verdict == Verdict.LINEARIZABLE) {
                relaxed.set(i, operation);
                needed.addFirst(operation);
            }
        }
        return new HistoryConflict<>(needed, 0);
    }

    /** Gives each call and each return a line, so that their order is visible even at the same virtual time. */
    String describe(String scope) {
        SortedMap<Moment, String> events = new TreeMap<>(Comparator.comparingLong(Moment::order));
        for (HistoryOperation<I> operation : operations) {
            String subject = operation.client() + ": " + operation.input();
            events.put(operation.began(), subject + " begins");
            events.put(
                    operation.ended(),
                    subject + (operation.outcome() == Outcome.FAILED ? " fails" : " returns " + operation.output()));
        }
        List<String> lines = new ArrayList<>();
        lines.add("no order of these operations" + scope + " fits the model, whichever others took effect:");
        if (unexamined > 0) {
            lines.add(
                    "    the first " + unexamined + " operations (raise OperationHistory.stepsMax to reduce them too)");
        }
        events.forEach((moment, text) -> lines.add(LogExcerpt.timed(moment.timeMs(), text)));
        return String.join("\n", lines);
    }
}
