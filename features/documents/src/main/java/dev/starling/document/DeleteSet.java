package dev.starling.document;

import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A delete set: ranges of clocks by client. Deletions have no ids of their own, so updates carry them in this form. */
final class DeleteSet {
    /** The clock ranges of one client, stored as alternating start and end values. */
    static final class ClockRanges {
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
        void normalize() {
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
            long until = endOfRange(clock);
            return until > clock && end <= until;
        }

        /** Returns the end of the range that contains a clock, or that clock if there is none. */
        long endOfRange(long clock) {
            normalize();
            int low = 0;
            int high = size() - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                if (until(middle) <= clock) {
                    low = middle + 1;
                } else if (from(middle) > clock) {
                    high = middle - 1;
                } else {
                    return until(middle);
                }
            }
            return clock;
        }
    }

    /** The maximum memory use of one range, in bytes. */
    private static final int WEIGHT = 32;

    /** Most sets have at most one client, and then this map is an immutable one, which is much cheaper to create. */
    private Map<ClientStructs, ClockRanges> byClient = Map.of();

    DeleteSet() {}

    boolean isEmpty() {
        return byClient.isEmpty();
    }

    void clear() {
        byClient = Map.of();
    }

    IdRanges toIdRanges() {
        IdRanges.Builder ranges = new IdRanges.Builder();
        for (ClientStructs client : clients().reversed()) {
            ClockRanges spans = of(client);
            for (int i = 0; i < spans.size(); i++) {
                ranges.add(client.id, spans.from(i), spans.until(i));
            }
        }
        return ranges.build();
    }

    /** Visits the existing structs in one client's ranges, whose bounds must be those of structs. */
    void forEachStruct(ClientStructs client, Consumer<Struct> visitor) {
        ClockRanges spans = of(client);
        for (int i = 0; i < spans.size() && spans.from(i) < client.nextClock(); i++) {
            for (int at = client.find(spans.from(i));
                    at < client.size() && client.at(at).clock < spans.until(i);
                    at++) {
                visitor.accept(client.at(at));
            }
        }
    }

    /** Removes the ranges whose structs have been removed or restored. */
    void retainDeleted() {
        DeleteSet rest = new DeleteSet();
        for (ClientStructs client : byClient.keySet()) {
            forEachStruct(client, struct -> {
                if (struct.isDeleted()) {
                    rest.add(client, struct.clock, struct.length);
                }
            });
        }
        clear();
        addAll(rest);
    }

    long weight() {
        long weight = 0;
        for (ClockRanges spans : byClient.values()) {
            weight += Struct.WEIGHT + (long) WEIGHT * spans.size();
        }
        return weight;
    }

    void add(ClientStructs client, long from, long length) {
        ClockRanges spans = byClient.get(client);
        if (spans == null) {
            spans = new ClockRanges();
            if (byClient.isEmpty()) {
                byClient = Map.of(client, spans);
            } else {
                byClient = byClient.size() == 1 ? new LinkedHashMap<>(byClient) : byClient;
                byClient.put(client, spans);
            }
        }
        spans.add(from, from + length);
    }

    void addAll(DeleteSet others) {
        others.byClient.forEach((client, spans) -> {
            for (int i = 0; i < spans.size(); i++) {
                add(client, spans.from(i), spans.until(i) - spans.from(i));
            }
        });
    }

    boolean contains(ClientStructs client, long clock) {
        ClockRanges spans = byClient.get(client);
        return spans != null && spans.contains(clock, clock + 1);
    }

    boolean containsAll(DeleteSet others) {
        for (ClientStructs client : others.clients()) {
            ClockRanges own = of(client);
            ClockRanges spans = others.of(client);
            for (int i = 0; i < spans.size(); i++) {
                if (!own.contains(spans.from(i), spans.until(i))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the clients that have ranges, with the highest id first. */
    List<ClientStructs> clients() {
        if (byClient.size() < 2) {
            return byClient.isEmpty()
                    ? List.of()
                    : List.of(byClient.keySet().iterator().next());
        }
        List<ClientStructs> clients = new ArrayList<>(byClient.keySet());
        clients.sort(StructStore.HIGHEST_FIRST);
        return clients;
    }

    ClockRanges of(ClientStructs client) {
        ClockRanges spans = byClient.get(client);
        if (spans == null) {
            return new ClockRanges();
        }
        spans.normalize();
        return spans;
    }

    void write(StructWriter out) {
        out.number(byClient.size());
        for (ClientStructs client : clients()) {
            ClockRanges spans = of(client);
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
        StructStore store = transaction.document().store();
        for (Map.Entry<ClientStructs, ClockRanges> entry : List.copyOf(byClient.entrySet())) {
            ClientStructs client = entry.getKey();
            ClockRanges spans = entry.getValue();
            spans.normalize();
            for (int i = 0; i < spans.size(); i++) {
                long until = Math.min(spans.until(i), client.nextClock());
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
        void range(ClientStructs client, long from, long length);
    }

    static void read(StructReader in, StructStore store, Sink sink) {
        long clients = in.number();
        for (long i = 0; i < clients; i++) {
            ClientStructs client = store.named(in.deletionsOf());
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
    static DeleteSet deletedIn(StructStore store) {
        DeleteSet all = new DeleteSet();
        for (ClientStructs client : store.writers()) {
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
