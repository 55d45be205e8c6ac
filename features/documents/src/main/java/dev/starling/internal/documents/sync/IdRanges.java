package dev.starling.internal.documents.sync;

import dev.starling.document.MalformedUpdate;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.Arrays;
import java.util.List;

/** An immutable set of ids, as clock ranges that are sorted by client and then by clock. Replicas compare such sets piece by piece. */
public final class IdRanges {
    private static final int FIELDS = 3;
    private static final long CLOCK_MAX = (1L << 53) - 1;

    /** The client, the first clock and the end of each range. */
    private final long[] fields;
    /** The fingerprint of the ranges before each index. */
    private final long[] sums;

    private IdRanges(long[] fields) {
        this.fields = fields;
        sums = new long[size() + 1];
        for (int i = 0; i < size(); i++) {
            sums[i + 1] = sums[i] + fingerprintOf(client(i), from(i), until(i));
        }
    }

    /**
     * Returns the fingerprint of one range: the hash of its end minus the hash of its start. Adjacent ranges therefore add up to their
     * union, however a replica has split them and in whichever order they arrived.
     */
    public static long fingerprintOf(long client, long from, long until) {
        long seed = mix(client);
        return mix(seed + until) - mix(seed + from);
    }

    /** One step of SplitMix64. */
    private static long mix(long value) {
        long z = value + 0x9e37_79b9_7f4a_7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return z ^ (z >>> 31);
    }

    /** Returns the number of ranges. */
    public int size() {
        return fields.length / FIELDS;
    }

    /** Returns the client of a range. */
    public long client(int index) {
        return fields[FIELDS * index];
    }

    /** Returns the first clock of a range. */
    public long from(int index) {
        return fields[FIELDS * index + 1];
    }

    /** Returns the clock after the last one of a range. */
    public long until(int index) {
        return fields[FIELDS * index + 2];
    }

    /** Returns the index of the first range that starts at or after an id, or {@link #size} if there is none. */
    public int indexAt(long client, long clock) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (client(middle) < client || (client(middle) == client && from(middle) < clock)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns a hash of the ranges from one index up to another, in constant time. It is 0 for no ranges. */
    public long fingerprint(int fromIndex, int untilIndex) {
        return sums[untilIndex] - sums[fromIndex];
    }

    /** Returns the ranges from one index up to another. */
    public IdRanges slice(int fromIndex, int untilIndex) {
        return new IdRanges(Arrays.copyOfRange(fields, FIELDS * fromIndex, FIELDS * untilIndex));
    }

    /** Returns the union of several sets. */
    public static IdRanges union(List<IdRanges> sets) {
        record Range(long client, long from, long until) {}
        Builder union = new Builder();
        sets.stream()
                .<Range>mapMulti((set, out) -> {
                    for (int i = 0; i < set.size(); i++) {
                        out.accept(new Range(set.client(i), set.from(i), set.until(i)));
                    }
                })
                .sorted((a, b) ->
                        a.client == b.client ? Long.compare(a.from, b.from) : Long.compare(a.client, b.client))
                .forEachOrdered(range -> union.add(range.client, range.from, range.until));
        return union.build();
    }

    /** Returns the ids of this set that another set lacks. */
    public IdRanges minus(IdRanges other) {
        Builder rest = new Builder();
        for (int i = 0; i < size(); i++) {
            long client = client(i);
            long next = from(i);
            int last = other.indexAt(client, until(i));
            for (int j = Math.max(0, other.indexAt(client, next) - 1); j < last; j++) {
                if (other.client(j) == client) {
                    rest.add(client, next, other.from(j));
                    next = Math.max(next, other.until(j));
                }
            }
            rest.add(client, next, until(i));
        }
        return rest.build();
    }

    /** Returns an update in format 1 that deletes these ids. */
    public byte[] toDeletions() {
        ByteWriter out = new ByteWriter();
        out.varUint(0);
        write(out);
        return out.toBytes();
    }

    /** Encodes the set like the delete set of an update in format 1, but with the lowest client first. */
    public void write(ByteWriter out) {
        int clients = 0;
        for (int i = 0; i < size(); i = indexAt(client(i) + 1, 0)) {
            clients++;
        }
        out.varUint(clients);
        for (int i = 0; i < size(); ) {
            int end = indexAt(client(i) + 1, 0);
            out.varUint(client(i));
            out.varUint(end - i);
            for (; i < end; i++) {
                out.varUint(from(i));
                out.varUint(until(i) - from(i));
            }
        }
    }

    /**
     * Decodes what {@link #write} has encoded.
     *
     * @throws MalformedUpdate if the ranges are invalid or not sorted
     */
    public static IdRanges read(ByteReader in) {
        Builder ranges = new Builder();
        long previous = -1;
        for (int clients = in.count(); clients > 0; clients--) {
            long client = in.varUint();
            long end = 0;
            for (int left = in.count(); left > 0; left--) {
                long from = in.varUint();
                long until = from + in.varUint();
                if (client <= previous || from < end || until > CLOCK_MAX) {
                    throw new MalformedUpdate("the ranges of ids are out of order");
                }
                ranges.add(client, from, until);
                end = until;
            }
            previous = Math.max(previous, client);
        }
        return ranges.build();
    }

    /** Collects ranges in ascending order. It skips empty ones, and merges those that touch. */
    public static final class Builder {
        private long[] fields = new long[4 * FIELDS];
        private int length;

        /** Creates a builder without ranges. */
        public Builder() {}

        /** Adds a range, which must not start before the previous one. */
        public void add(long client, long from, long until) {
            if (from >= until) {
                return;
            }
            if (length > 0 && fields[length - FIELDS] == client && fields[length - 1] >= from) {
                fields[length - 1] = Math.max(fields[length - 1], until);
                return;
            }
            if (length == fields.length) {
                fields = Arrays.copyOf(fields, 2 * length);
            }
            fields[length++] = client;
            fields[length++] = from;
            fields[length++] = until;
        }

        /** Returns the ranges so far. */
        public IdRanges build() {
            return new IdRanges(Arrays.copyOf(fields, length));
        }
    }
}
