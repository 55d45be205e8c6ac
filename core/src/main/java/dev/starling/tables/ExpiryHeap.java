package dev.starling.tables;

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
    private int most;
    private @Nullable Expiring front;
    private @Nullable Expiring back;
    private int inLine;

    /** Creates an empty heap. */
    public ExpiryHeap() {}

    public int size() {
        return heap.size() + inLine;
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
        if (element.place >= 0) {
            throw new IllegalStateException("already in a heap");
        }
        if (back == null || !before(element, back)) {
            enterLine(element);
            return;
        }
        heap.add(element);
        most = Math.max(most, heap.size());
        up(element, heap.size() - 1);
    }

    private void enterLine(T element) {
        element.place = Expiring.IN_LINE;
        element.earlier = back;
        if (back == null) {
            front = element;
        } else {
            back.later = element;
        }
        back = element;
        inLine++;
    }

    private void leaveLine(Expiring element) {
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
        element.place = -1;
        inLine--;
    }

    /** Sets the expiry time of an element and adds it. */
    public void add(T element, long expiresNs) {
        element.expiresNs = expiresNs;
        add(element);
    }

    /** Removes an element, which must be in this heap. */
    public void remove(T element) {
        int place = element.place;
        if (place == Expiring.IN_LINE) {
            leaveLine(element);
            return;
        }
        T last = heap.removeLast();
        element.place = -1;
        if (place < heap.size()) {
            settle(last, place);
        }
    }

    /** Changes the expiry time of an element that is in this heap. */
    public void move(T element, long expiresNs) {
        remove(element);
        add(element, expiresNs);
    }

    public void clear() {
        for (T element : heap) {
            element.place = -1;
        }
        heap.clear();
        while (front != null) {
            leaveLine(front);
        }
    }

    /** Releases unused capacity. */
    void shrink() {
        if (most > SLACK * heap.size()) {
            heap.trimToSize();
            most = heap.size();
        }
    }

    private void settle(T element, int place) {
        if (place > 0 && before(element, heap.get((place - 1) / 2))) {
            up(element, place);
        } else {
            down(element, place);
        }
    }

    private void up(T element, int start) {
        int place = start;
        while (place > 0) {
            T parent = heap.get((place - 1) / 2);
            if (!before(element, parent)) {
                break;
            }
            put(parent, place);
            place = (place - 1) / 2;
        }
        put(element, place);
    }

    private void down(T element, int start) {
        int place = start;
        int half = heap.size() / 2;
        while (place < half) {
            int least = 2 * place + 1;
            if (least + 1 < heap.size() && before(heap.get(least + 1), heap.get(least))) {
                least++;
            }
            T child = heap.get(least);
            if (!before(child, element)) {
                break;
            }
            put(child, place);
            place = least;
        }
        put(element, place);
    }

    private void put(T element, int place) {
        heap.set(place, element);
        element.place = place;
    }

    private static boolean before(Expiring a, Expiring b) {
        return a.expiresNs != b.expiresNs ? a.expiresNs < b.expiresNs : a.order < b.order;
    }
}
