package dev.starling.lab.kad;

import dev.starling.internal.libp2p.kad.wire.KadKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The key space of up to a million nodes whose routing tables are generated on demand instead of stored. At each
 * distance, a node knows one bucket of peers, and always the same ones.
 */
public final class KeySpace {
    private static final int BITS = 64;

    /**
     * The first 64 bits of each key, which are enough to distinguish the peers, in unsigned order. The index is the
     * peer's number.
     */
    private final long[] keys;

    private final int bucket;
    private final long seed;

    /**
     * Creates nodes with random keys.
     *
     * @param bucket the number of peers that a node knows at each distance
     */
    public KeySpace(SplittableRandom random, int peers, int bucket) {
        this(random.nextLong(), random.longs(peers), bucket);
    }

    /** Creates nodes with the given keys. */
    KeySpace(long seed, LongStream places, int bucket) {
        this.bucket = bucket;
        this.seed = seed;
        keys = places.map(key -> key ^ Long.MIN_VALUE).sorted().toArray();
        for (int i = 0; i < keys.length; i++) {
            keys[i] ^= Long.MIN_VALUE;
        }
    }

    public KadKey key(int peer) {
        return new KadKey(keys[peer], 0, 0, 0);
    }

    /** Returns the number of the peer with this key. */
    int indexOf(KadKey key) {
        return from(key.first());
    }

    /** Returns the first peer whose key is not less than this one. */
    private int from(long key) {
        int low = 0;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(keys[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the range of peers whose keys share the first {@code bits} bits with this key. */
    private int[] range(long key, int bits) {
        if (bits == 0) {
            return new int[] {0, keys.length};
        }
        long mask = -1L << (BITS - bits);
        long first = key & mask;
        long last = first | ~mask;
        return new int[] {from(first), last == -1L ? keys.length : from(last + 1)};
    }

    /** Returns a peer's response to a lookup: the peers in its routing table that are closest to the target. */
    public List<Integer> answer(int peer, KadKey target, int count) {
        long own = keys[peer];
        List<Integer> known = new ArrayList<>(2 * bucket);
        int common = Math.min(BITS - 1, Long.numberOfLeadingZeros(own ^ target.first()));
        addBucket(peer, common, known);
        for (int bits = common + 1; bits < BITS && range(own, bits)[1] - range(own, bits)[0] > 1; bits++) {
            if (known.size() >= count) {
                break;
            }
            addBucket(peer, bits, known);
        }
        for (int bits = common - 1; bits >= 0 && known.size() < count; bits--) {
            addBucket(peer, bits, known);
        }
        known.sort(Comparator.comparing(this::key, target::compareDistance));
        return known.subList(0, Math.min(count, known.size()));
    }

    /** Returns a peer's whole routing table, most distant bucket first. */
    List<Integer> known(int peer) {
        List<Integer> known = new ArrayList<>();
        for (int bits = 0; bits < BITS && range(keys[peer], bits)[1] - range(keys[peer], bits)[0] > 1; bits++) {
            addBucket(peer, bits, known);
        }
        return known;
    }

    /** Adds the peer's bucket of nodes that share exactly {@code bits} leading bits with it. */
    private void addBucket(int peer, int bits, List<Integer> into) {
        int[] range = range(keys[peer] ^ (1L << (BITS - 1 - bits)), bits + 1);
        int there = range[1] - range[0];
        if (there <= bucket) {
            for (int i = range[0]; i < range[1]; i++) {
                into.add(i);
            }
            return;
        }
        SplittableRandom drawn = new SplittableRandom(seed ^ ((long) peer << 8 | bits));
        int[] chosen = new int[bucket];
        for (int i = 0; i < bucket; ) {
            int candidate = range[0] + drawn.nextInt(there);
            if (Arrays.stream(chosen, 0, i).noneMatch(other -> other == candidate)) {
                chosen[i++] = candidate;
                into.add(candidate);
            }
        }
    }

    /** Returns the peers that are globally closest to the target, nearest first. */
    public List<Integer> closest(KadKey target, int count) {
        int bits = BITS;
        int[] range = range(target.first(), bits - 1);
        while (range[1] - range[0] < count && bits > 1) {
            bits--;
            range = range(target.first(), bits - 1);
        }
        List<Integer> all = new ArrayList<>();
        for (int i = range[0]; i < range[1]; i++) {
            all.add(i);
        }
        all.sort(Comparator.comparing(this::key, target::compareDistance));
        return all.subList(0, Math.min(count, all.size()));
    }
}
