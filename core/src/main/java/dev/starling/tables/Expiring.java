package dev.starling.tables;

import org.jspecify.annotations.Nullable;

/** Something that ends at a moment; the base of what an {@link ExpiryHeap} keeps. */
public class Expiring {
    static final int IN_LINE = Integer.MAX_VALUE;

    /** Ties between equal moments go to the lower number, so that the order is the same in every run. */
    final long order;

    /** When it ends, nanoseconds; changed through {@link ExpiryHeap#move} while it is in a heap. */
    long expiresNs;

    /** Its place in the heap's array, or {@link #IN_LINE}; −1 when it is in none. */
    int place = -1;

    /** Its neighbours in the heap's line. */
    @Nullable
    Expiring earlier;

    @Nullable
    Expiring later;

    /**
     * In no heap yet.
     *
     * @param order decides between equal moments
     */
    protected Expiring(long expiresNs, long order) {
        this.expiresNs = expiresNs;
        this.order = order;
    }

    /** When it ends, nanoseconds. */
    public final long expiresNs() {
        return expiresNs;
    }

    /** Its number among those that end at the same moment. */
    public final long order() {
        return order;
    }

    /** Whether a heap has it now. */
    protected final boolean inHeap() {
        return place >= 0;
    }
}
