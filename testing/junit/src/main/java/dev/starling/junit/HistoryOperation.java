package dev.starling.junit;

import org.jspecify.annotations.Nullable;

/** One operation of an {@link OperationHistory}. Only a completed operation has an output, and one with an unknown outcome never ends. */
record HistoryOperation<I>(
        String client,
        I input,
        Moment began,
        Outcome outcome,
        @Nullable Object output,
        Moment ended) {
    enum Outcome {
        UNKNOWN,
        COMPLETED,
        FAILED
    }

    /**
     * The time of a call or a return.
     *
     * @param order the position among all events of the history, counted from 1
     * @param timeMs the virtual time, which only reports use
     */
    record Moment(long order, long timeMs) {
        static final Moment NEVER = new Moment(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    static <I> HistoryOperation<I> open(String client, I input, Moment began) {
        return new HistoryOperation<>(client, input, began, Outcome.UNKNOWN, null, Moment.NEVER);
    }

    HistoryOperation<I> end(Outcome newOutcome, @Nullable Object newOutput, Moment moment) {
        return new HistoryOperation<>(client, input, began, newOutcome, newOutput, moment);
    }

    HistoryOperation<I> withUnknownOutcome() {
        return open(client, input, began);
    }
}
