package dev.starling.cli.session;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Prints a note that repeats, as for each connection during an outage, at most once a minute. Not thread-safe. */
final class RepeatedNotes {
    private static final long INTERVAL_NS = 60_000_000_000L;

    private final Consumer<String> output;
    private final LongSupplier clockNs;
    private String last = "";
    private long printedNs;
    private int repeats;

    RepeatedNotes(Consumer<String> output, LongSupplier clockNs) {
        this.output = output;
        this.clockNs = clockNs;
    }

    void print(String note) {
        if (note.equals(last) && clockNs.getAsLong() - printedNs < INTERVAL_NS) {
            repeats++;
            return;
        }
        flush();
        output.accept(note);
        last = note;
        printedNs = clockNs.getAsLong();
    }

    /** Reports the number of notes that were held back. The next note is printed in any case. */
    void flush() {
        if (repeats > 0) {
            output.accept("the last failure was repeated " + (repeats == 1 ? "once" : repeats + " times"));
        }
        repeats = 0;
        last = "";
    }
}
