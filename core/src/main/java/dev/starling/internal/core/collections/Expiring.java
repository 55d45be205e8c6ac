package dev.starling.internal.core.collections;

import org.jspecify.annotations.Nullable;

/** The base class for the elements of an {@link ExpiryHeap}. Each element has an expiry time. */
public class Expiring {
    static final int IN_FIFO = Integer.MAX_VALUE;

    /** The tie-breaker for equal expiry times. The lower number goes first, which makes the order deterministic. */
    final long order;

    /** The expiry time in nanoseconds. While the element is in a heap, only {@link ExpiryHeap#move} changes it. */
    long expiresNs;

    /** The index in the heap's array, {@link #IN_FIFO} in its FIFO list, or −1 if the element is in no heap. */
    int index = -1;

    /** The neighbours in the heap's FIFO list. */
    @Nullable
    Expiring earlier;

    @Nullable
    Expiring later;

    /**
     * Creates an element that is not yet in a heap.
     *
     * @param order the tie-breaker for equal expiry times; lower values go first
     */
    protected Expiring(long expiresNs, long order) {
        this.expiresNs = expiresNs;
        this.order = order;
    }

    /** Returns the expiry time in nanoseconds. */
    public final long expiresNs() {
        return expiresNs;
    }

    /** Returns the tie-breaker for equal expiry times. */
    public final long order() {
        return order;
    }

    /** Returns whether this element is currently in a heap. */
    protected final boolean inHeap() {
        return index >= 0;
    }
}
