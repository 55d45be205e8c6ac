package dev.starling.document;

import dev.starling.document.wire.StructReader;
import dev.starling.document.wire.StructWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A delete set: ranges of clocks by client. Deletions have no ids of their own, so updates carry them in this form. */
final class Ranges {
    /** The clock ranges of one client, stored as alternating start and end values. */
    static final class Spans {
        private long[] ends = new long[4];
        private int size;
        private boolean sorted = true;

        int size() {
            return size / 2;
        }

        long from(int index) {
            return ends[2 * index];
        }

        long until(int index) {
            return ends[2 * index + 1];
        }

        void add(long from, long until) {
            if (size > 0 && from == ends[size - 1]) {
                ends[size - 1] = until;
                return;
            }
            sorted &= size == 0 || from > ends[size - 1];
            if (size == ends.length) {
                ends = Arrays.copyOf(ends, size * 2);
            }
            ends[size++] = from;
            ends[size++] = until;
        }

        /** Sorts the ranges, and merges those that touch or overlap. */
        void settle() {
            if (sorted) {
                return;
            }
            long[][] pairs = new long[size / 2][];
            for (int i = 0; i < pairs.length; i++) {
                pairs[i] = new long[] {from(i), until(i)};
            }
            Arrays.sort(pairs, (a, b) -> Long.compare(a[0], b[0]));
            size = 0;
            sorted = true;
            for (long[] pair : pairs) {
                if (size > 0 && pair[0] <= ends[size - 1]) {
                    ends[size - 1] = Math.max(ends[size - 1], pair[1]);
                } else {
                    ends[size++] = pair[0];
                    ends[size++] = pair[1];
                }
            }
        }

        /** Returns whether all clocks from {@code clock} up to, but not including, {@code end} are covered. */
        boolean contains(long clock, long end) {
            settle();
            int low = 0;
            int high = size() - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                if (until(middle) <= clock) {
                    low = middle + 1;
                } else if (from(middle) > clock) {
                    high = middle - 1;
                } else {
                    return end <= until(middle);
                }
            }
            return false;
        }
    }

    /** The maximum memory use of one range, in bytes. */
    private static final int WEIGHT = 32;

    private final Map<Replica, Spans> byClient = new LinkedHashMap<>();

    Ranges() {}

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    long weight() {
        long weight = 0;
        for (Spans spans : byClient.values()) {
            weight += Struct.WEIGHT + (long) WEIGHT * spans.size();
        }
        return weight;
    }

    void add(Replica client, long from, long length) {
        Spans spans = byClient.get(client);
        if (spans == null) {
            spans = new Spans();
            byClient.put(client, spans);
        }
        spans.add(from, from + length);
    }

    void addAll(Ranges others) {
        others.byClient.forEach((client, spans) -> {
            for (int i = 0; i < spans.size(); i++) {
                add(client, spans.from(i), spans.until(i) - spans.from(i));
            }
        });
    }

    boolean contains(Replica client, long clock) {
        Spans spans = byClient.get(client);
        return spans != null && spans.contains(clock, clock + 1);
    }

    boolean containsAll(Ranges others) {
        for (Replica client : others.clients()) {
            Spans own = of(client);
            Spans spans = others.of(client);
            for (int i = 0; i < spans.size(); i++) {
                if (!own.contains(spans.from(i), spans.until(i))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the clients that have ranges, with the highest id first. */
    List<Replica> clients() {
        if (byClient.isEmpty()) {
            return List.of();
        }
        List<Replica> clients = new ArrayList<>(byClient.keySet());
        clients.sort(Store.HIGHEST_FIRST);
        return clients;
    }

    Spans of(Replica client) {
        Spans spans = byClient.get(client);
        if (spans == null) {
            return new Spans();
        }
        spans.settle();
        return spans;
    }

    void write(StructWriter out) {
        out.number(byClient.size());
        for (Replica client : clients()) {
            Spans spans = of(client);
            out.deletionsOf(client.id);
            out.number(spans.size());
            for (int i = 0; i < spans.size(); i++) {
                out.deletion(spans.from(i), spans.until(i) - spans.from(i));
            }
        }
    }

    /**
     * Visits the structs in these ranges, with the clients in insertion order. A struct that crosses a boundary is
     * split.
     */
    void visit(Transaction transaction, Consumer<Struct> visitor) {
        Store store = transaction.document().store();
        for (Map.Entry<Replica, Spans> entry : List.copyOf(byClient.entrySet())) {
            Replica client = entry.getKey();
            Spans spans = entry.getValue();
            spans.settle();
            for (int i = 0; i < spans.size(); i++) {
                long until = Math.min(spans.until(i), client.next());
                for (long at = spans.from(i); at < until; ) {
                    Struct struct = store.beginningAt(client, at, transaction);
                    if (struct.end() > until) {
                        store.endingAt(client, until - 1, transaction);
                    }
                    at = struct.end();
                    visitor.accept(struct);
                }
            }
        }
    }

    /** A callback for each decoded range. */
    interface Sink {
        void range(Replica client, long from, long length);
    }

    static void read(StructReader in, Store store, Sink sink) {
        long clients = in.number();
        for (long i = 0; i < clients; i++) {
            Replica client = store.named(in.deletionsOf());
            long ranges = in.number();
            for (long j = 0; j < ranges; j++) {
                long from = in.deletionClock();
                long length = in.deletionLength();
                in.in().weigh(WEIGHT);
                // No client has higher clocks. The limit is needed because the deltas of format 2 can add up to any
                // number.
                if (from >= 0 && from < Struct.CLOCK_MAX) {
                    sink.range(client, from, Math.min(length, Struct.CLOCK_MAX - from));
                }
            }
        }
    }

    /** Returns the delete set of a whole document. */
    static Ranges deletedIn(Store store) {
        Ranges all = new Ranges();
        for (Replica client : store.writers()) {
            for (int i = 0; i < client.size(); i++) {
                Struct struct = client.at(i);
                if (struct.isDeleted()) {
                    all.add(client, struct.clock, struct.length);
                }
            }
        }
        return all;
    }
}
