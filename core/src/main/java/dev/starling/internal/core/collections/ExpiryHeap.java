package dev.starling.internal.core.collections;

import dev.starling.core.Env;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue ordered by expiry time. It is a binary heap whose elements store their own index, so any element can
 * be removed in logarithmic time. Most tables give all entries the same lifetime, so elements that arrive in expiry
 * order go into a FIFO list instead, where all operations take constant time. This class is not thread-safe.
 *
 * @param <T> the element type; each element can be in at most one heap
 */
public final class ExpiryHeap<T extends Expiring> {
    private static final int SLACK = 4;

    private final ArrayList<T> heap = new ArrayList<>(0);
    private int peakSize;
    private @Nullable Expiring front;
    private @Nullable Expiring back;
    private int fifoSize;

    /** Creates an empty heap. */
    public ExpiryHeap() {}

    public int size() {
        return heap.size() + fifoSize;
    }

    /** Returns the element that expires first, or null if the heap is empty. */
    @Nullable
    @SuppressWarnings("unchecked") // The FIFO list contains only elements of type T.
    public T first() {
        T top = heap.isEmpty() ? null : heap.getFirst();
        return top == null || (front != null && before(front, top)) ? (T) front : top;
    }

    /** Returns the earliest expiry time, or {@link Env#NEVER} if the heap is empty. */
    public long nextNs() {
        T first = first();
        return first == null ? Env.NEVER : first.expiresNs;
    }

    public void add(T element) {
        if (element.index >= 0) {
            throw new IllegalStateException("this entry is already in an ExpiryHeap; remove it before adding it again");
        }
        if (back == null || !before(element, back)) {
            appendToFifo(element);
            return;
        }
        heap.add(element);
        peakSize = Math.max(peakSize, heap.size());
        siftUp(element, heap.size() - 1);
    }

    private void appendToFifo(T element) {
        element.index = Expiring.IN_FIFO;
        element.earlier = back;
        if (back == null) {
            front = element;
        } else {
            back.later = element;
        }
        back = element;
        fifoSize++;
    }

    private void removeFromFifo(Expiring element) {
        if (element.earlier == null) {
            front = element.later;
        } else {
            element.earlier.later = element.later;
        }
        if (element.later == null) {
            back = element.earlier;
        } else {
            element.later.earlier = element.earlier;
        }
        element.earlier = null;
        element.later = null;
        element.index = -1;
        fifoSize--;
    }

    /** Sets the expiry time of an element and adds it. */
    public void add(T element, long expiresNs) {
        element.expiresNs = expiresNs;
        add(element);
    }

    /** Removes an element, which must be in this heap. */
    public void remove(T element) {
        int index = element.index;
        if (index == Expiring.IN_FIFO) {
            removeFromFifo(element);
            return;
        }
        T last = heap.removeLast();
        element.index = -1;
        if (index < heap.size()) {
            sift(last, index);
        }
    }

    /** Changes the expiry time of an element that is in this heap. */
    public void move(T element, long expiresNs) {
        remove(element);
        add(element, expiresNs);
    }

    public void clear() {
        for (T element : heap) {
            element.index = -1;
        }
        heap.clear();
        while (front != null) {
            removeFromFifo(front);
        }
    }

    /** Releases unused capacity. */
    void shrink() {
        if (peakSize > SLACK * heap.size()) {
            heap.trimToSize();
            peakSize = heap.size();
        }
    }

    private void sift(T element, int index) {
        if (index > 0 && before(element, heap.get((index - 1) / 2))) {
            siftUp(element, index);
        } else {
            siftDown(element, index);
        }
    }

    private void siftUp(T element, int start) {
        int index = start;
        while (index > 0) {
            T parent = heap.get((index - 1) / 2);
            if (!before(element, parent)) {
                break;
            }
            put(parent, index);
            index = (index - 1) / 2;
        }
        put(element, index);
    }

    private void siftDown(T element, int start) {
        int index = start;
        int half = heap.size() / 2;
        while (index < half) {
            int least = 2 * index + 1;
            if (least + 1 < heap.size() && before(heap.get(least + 1), heap.get(least))) {
                least++;
            }
            T child = heap.get(least);
            if (!before(child, element)) {
                break;
            }
            put(child, index);
            index = least;
        }
        put(element, index);
    }

    private void put(T element, int index) {
        heap.set(index, element);
        element.index = index;
    }

    private static boolean before(Expiring a, Expiring b) {
        return a.expiresNs != b.expiresNs ? a.expiresNs < b.expiresNs : a.order < b.order;
    }
}
