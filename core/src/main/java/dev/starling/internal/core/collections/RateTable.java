package dev.starling.internal.core.collections;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * A per-key rate limiter: a bounded table with one {@link TokenBucket} for each key, all with the same rate. When the
 * table is full, it first evicts a key whose bucket has refilled, because forgetting that key changes nothing.
 * Otherwise it evicts the least recently used key. This class is not thread-safe.
 *
 * @param <K> the key type, with value equality; comparable keys withstand deliberately chosen hash collisions
 */
public final class RateTable<K> {
    /** A key whose bucket has been full for this long is removed when a new key is added. */
    private static final long IDLE_NS = 30 * SECOND;

    /** The bucket of one key. Its expiry time is the time at which the bucket has refilled. */
    private static final class Slot<K> extends Expiring {
        final K key;
        final TokenBucket bucket;

        Slot(K key, TokenBucket bucket, long order) {
            super(0, order);
            this.key = key;
            this.bucket = bucket;
        }
    }

    private final long tokens;
    private final long periodNs;
    private final long burst;
    private final int capacity;
    /** The least recently used key comes first. */
    private final ShrinkingMap<K, Slot<K>> slots = new ShrinkingMap<>(/* byUse= */ true);

    private final ExpiryHeap<Slot<K>> full = new ExpiryHeap<>();
    private long order;

    /**
     * Creates an empty table. The rate is validated here, not when the first key is added.
     *
     * @param tokens the number of tokens added to each bucket per period
     * @param periodNs the period in nanoseconds
     * @param burst the capacity of a bucket
     * @param capacity the maximum number of keys, at least 1
     */
    public RateTable(long tokens, long periodNs, long burst, int capacity) {
        TokenBucket.requireRate(tokens, periodNs, burst);
        if (capacity < 1) {
            throw new IllegalArgumentException("a table's capacity must be at least 1, not " + capacity);
        }
        this.tokens = tokens;
        this.periodNs = periodNs;
        this.burst = burst;
        this.capacity = capacity;
    }

    /** Returns a table that adds {@code tokens} per second to each key's bucket. */
    public static <K> RateTable<K> perSecond(long tokens, long burst, int capacity) {
        return new RateTable<>(tokens, SECOND, burst, capacity);
    }

    /** Takes {@code count} tokens from the key's bucket and returns true, or takes nothing if it has too few. */
    public boolean take(K key, long count, long nowNs) {
        Slot<K> slot = slots.get(key);
        if (slot == null) {
            slot = add(key, nowNs);
        }
        boolean taken = slot.bucket.take(count, nowNs);
        if (taken) {
            full.move(slot, slot.bucket.fullNs());
        }
        return taken;
    }

    private Slot<K> add(K key, long nowNs) {
        forgetIdle(nowNs);
        if (slots.size() >= capacity) {
            Slot<K> refilled = full.first();
            Slot<K> evicted = refilled != null && refilled.expiresNs <= nowNs
                    ? refilled
                    : slots.values().iterator().next();
            slots.remove(evicted.key);
            full.remove(evicted);
        }
        Slot<K> slot = new Slot<>(key, new TokenBucket(tokens, periodNs, burst), order++);
        slots.put(key, slot);
        full.add(slot);
        return slot;
    }

    /** Removes up to two idle keys for each new key, so that the table shrinks when the load drops. */
    private void forgetIdle(long nowNs) {
        for (int i = 0; i < 2; i++) {
            Slot<K> longest = full.first();
            if (longest == null || longest.expiresNs > nowNs - IDLE_NS) {
                return;
            }
            slots.remove(longest.key);
            full.remove(longest);
        }
    }

    /** Removes the keys whose buckets have refilled. This frees memory and does not change any result. */
    public void expire(long nowNs) {
        if (full.nextNs() > nowNs) {
            return;
        }
        for (Slot<K> slot = full.first(); slot != null && slot.expiresNs <= nowNs; slot = full.first()) {
            slots.remove(slot.key);
            full.remove(slot);
        }
        slots.shrink();
        full.shrink();
    }

    /** Returns whether the key's bucket has {@code count} tokens. An unknown key is not added to the table. */
    public boolean has(K key, long count, long nowNs) {
        Slot<K> slot = slots.get(key);
        return slot == null ? count <= burst : slot.bucket.has(count, nowNs);
    }

    /**
     * Returns the earliest time at which the key's bucket has {@code count} tokens, if no tokens are taken until then.
     * The time may be in the past, and is 0 for an unknown key.
     */
    public long nextNs(K key, long count) {
        Slot<K> slot = slots.get(key);
        return slot == null ? 0 : slot.bucket.nextNs(count);
    }

    /** Removes a key, which resets its bucket to full. */
    public void forget(K key) {
        Slot<K> slot = slots.remove(key);
        if (slot != null) {
            full.remove(slot);
        }
    }

    /** Returns the number of keys in the table. */
    public int size() {
        return slots.size();
    }

    public boolean contains(K key) {
        return slots.containsKey(key);
    }
}
