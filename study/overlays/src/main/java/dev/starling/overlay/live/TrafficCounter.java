package dev.starling.overlay.live;

import java.util.concurrent.atomic.LongAdder;

/** Counts the protocol traffic of a group of peers. Thread-safe. */
public final class TrafficCounter {
    /** A snapshot of the counters. */
    public record Count(long messages, long bytes, long duplicates) {
        public Count minus(Count before) {
            return new Count(messages - before.messages, bytes - before.bytes, duplicates - before.duplicates);
        }
    }

    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder duplicates = new LongAdder();

    /** Counts a sent message with its framed length. */
    public void sent(int length) {
        messages.increment();
        bytes.add(length);
    }

    /** Adds another counter's snapshot. */
    public void add(Count more) {
        messages.add(more.messages);
        bytes.add(more.bytes);
        duplicates.add(more.duplicates);
    }

    /** Counts duplicates. A negative number corrects an earlier count. */
    public void addDuplicates(int times) {
        duplicates.add(times);
    }

    public Count count() {
        return new Count(messages.sum(), bytes.sum(), duplicates.sum());
    }
}
