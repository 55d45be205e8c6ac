package dev.starling.documents;

import dev.starling.document.MalformedUpdate;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Finds the ids that a remote set has and the local set lacks, by range-based set reconciliation. A query names intervals with their local
 * fingerprints. For each interval that differs, the responder lists its ranges if they are few, and otherwise divides it. The traffic
 * grows with the difference and with the logarithm of the sets' size. The responder keeps no state.
 */
final class RangeQuery {
    private static final long ID_MAX = (1L << 53) - 1;
    private static final int BRANCHES = 16;
    private static final int LISTED_MAX = 32;
    /** The limit for an interval in which the requester has nothing, so that dividing it cannot save anything. */
    private static final int LISTED_ALL_MAX = 256;

    private static final int INTERVALS_PER_QUERY = 64;
    /** The traversal is depth-first, so an honest responder stays far below this number of unresolved intervals. */
    private static final int UNRESOLVED_MAX = 1 << 16;

    /** The ranges that start at or after the low id and before the high id. */
    private record Interval(long lowClient, long lowClock, long highClient, long highClock) {
        int first(IdRanges set) {
            return set.indexAt(lowClient, lowClock);
        }

        int end(IdRanges set) {
            return Math.max(first(set), set.indexAt(highClient, highClock));
        }

        long fingerprint(IdRanges set) {
            return set.fingerprint(first(set), end(set));
        }

        void write(ByteWriter out, IdRanges set) {
            out.varUint(lowClient);
            out.varUint(lowClock);
            out.varUint(highClient);
            out.varUint(highClock);
            SyncChannel.writeLong(out, fingerprint(set));
        }

        static Interval read(ByteReader in) {
            return new Interval(in.varUint(), in.varUint(), in.varUint(), in.varUint());
        }
    }

    private final IdRanges local;
    private final Deque<Interval> unresolved = new ArrayDeque<>(List.of(new Interval(0, 0, ID_MAX, ID_MAX)));

    RangeQuery(IdRanges local) {
        this.local = local;
    }

    boolean isDone() {
        return unresolved.isEmpty();
    }

    /** Encodes the next query. It is the same until {@link #onAnswer} is called. */
    void write(ByteWriter out) {
        out.varUint(Math.min(unresolved.size(), INTERVALS_PER_QUERY));
        unresolved.stream().limit(INTERVALS_PER_QUERY).forEach(interval -> interval.write(out, local));
    }

    /** Answers the intervals of a query in order, until the answer has reached {@code bytes}. The requester repeats the others. */
    static void answer(IdRanges set, ByteReader query, ByteWriter out, int bytes) {
        for (int left = query.count(); left > 0 && out.size() < bytes; left--) {
            Interval interval = Interval.read(query);
            long theirs = SyncChannel.readLong(query);
            int first = interval.first(set);
            int count = interval.fingerprint(set) == theirs ? 0 : interval.end(set) - first;
            if (count <= (theirs == 0 ? LISTED_ALL_MAX : LISTED_MAX)) {
                out.varUint(0);
                set.slice(first, first + count).write(out);
            } else {
                divide(set, interval, Math.min(BRANCHES, Math.ceilDiv(count, LISTED_MAX)), out);
            }
        }
    }

    private static void divide(IdRanges set, Interval whole, int branches, ByteWriter out) {
        int first = whole.first(set);
        int count = whole.end(set) - first;
        out.varUint(branches);
        long client = whole.lowClient;
        long clock = whole.lowClock;
        for (int branch = 1; branch < branches; branch++) {
            int next = first + (int) ((long) count * branch / branches);
            new Interval(client, clock, set.client(next), set.from(next)).write(out, set);
            client = set.client(next);
            clock = set.from(next);
        }
        new Interval(client, clock, whole.highClient, whole.highClock).write(out, set);
    }

    /** Handles the answer to the last query, and returns the missing ids that it has revealed. */
    IdRanges onAnswer(ByteReader in) {
        List<IdRanges> listed = new ArrayList<>();
        List<Interval> differing = new ArrayList<>();
        do {
            if (unresolved.poll() == null || unresolved.size() + differing.size() > UNRESOLVED_MAX) {
                throw new MalformedUpdate("the answer does not match the query");
            }
            int branches = in.count();
            if (branches == 0) {
                listed.add(IdRanges.read(in));
            }
            for (; branches > 0; branches--) {
                Interval branch = Interval.read(in);
                if (SyncChannel.readLong(in) != branch.fingerprint(local)) {
                    differing.add(branch);
                }
            }
        } while (in.hasMore());
        differing.reversed().forEach(unresolved::push);
        return IdRanges.union(listed).minus(local);
    }
}
