package dev.starling.junit;

import dev.starling.internal.simulator.TraceHash;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The events of one run, for comparison with a second. Beyond a limit, only their hash is kept. */
final class EventRecording implements TraceHash.Listener {
    private static final int EVENTS_MAX = 500_000;
    private static final int CONTEXT = 4;

    private record Event(long timeNs, Supplier<String> description, long hash) {}

    private final List<Event> events = new ArrayList<>();
    private final BitSet taskTurns = new BitSet();
    private long total;

    @Override
    public void event(long timeNs, Supplier<String> description, long hash) {
        total = 31 * (31 * total + timeNs) + hash;
        if (events.size() < EVENTS_MAX) {
            events.add(new Event(timeNs, description, total));
        }
    }

    @Override
    public void taskRuns(long timeNs, Supplier<String> description, long hash) {
        taskTurns.set(events.size());
        event(timeNs, description, hash);
    }

    /** Describes the first event that differs, with the events before it, or returns empty if the runs are equal. */
    Optional<String> firstDifference(EventRecording second) {
        if (total == second.total) {
            return Optional.empty();
        }
        int index = 0;
        while (index < Math.min(events.size(), second.events.size())
                && events.get(index).hash() == second.events.get(index).hash()) {
            index++;
        }
        if (index == EVENTS_MAX) {
            return Optional.of(
                    "They differ after the first " + EVENTS_MAX + " events, which are all that is recorded.");
        }
        StringBuilder text = new StringBuilder("They first differ at event " + (index + 1) + ":");
        // The task that ran last is the most likely cause, however many timers have fired since.
        int first = Math.max(0, index - CONTEXT);
        IntStream lastTask = IntStream.iterate(index - 1, at -> at >= 0, at -> at - 1)
                .filter(taskTurns::get)
                .limit(1)
                .filter(at -> at < first);
        IntStream.concat(lastTask, IntStream.range(first, index))
                .forEach(before -> text.append("\n  both runs ").append(line(before)));
        text.append("\n  first run ")
                .append(line(index))
                .append("\n  second run")
                .append(second.line(index));
        return Optional.of(text
                + (line(index).equals(second.line(index)) ? ", with other content or a slightly different time" : ""));
    }

    private String line(int index) {
        return index >= events.size()
                ? "  the run has ended"
                : LogExcerpt.timed(
                        events.get(index).timeNs() / 1_000_000,
                        events.get(index).description().get());
    }
}
