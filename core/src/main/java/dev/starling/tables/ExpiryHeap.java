package dev.starling.tables;

import dev.starling.core.Env;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * What ends first stands first: a binary heap that knows the place of each of its elements, so that one that goes early
 * is removed in logarithmic time and leaves nothing behind. Most tables give all their entries the same life, so elements that come in the order of their ends stand in a
 * line beside it, where nothing costs more than a few steps.
 *
 * @param <T> the elements; each is in at most one heap
 */
public final class ExpiryHeap<T extends Expiring> {
    private static final int SLACK = 4;

    private final ArrayList<T> heap = new ArrayList<>(0);
    private int most;
    private @Nullable Expiring front;
    private @Nullable Expiring back;
    private int inLine;

    /** An empty one. */
    public ExpiryHeap() {}

    public int size() {
        return heap.size() + inLine;
    }

    /** The element that ends first; null when there is none. */
    @Nullable
    @SuppressWarnings("unchecked") // only elements get into the line
    public T first() {
        T top = heap.isEmpty() ? null : heap.getFirst();
        return top == null || (front != null && before(front, top)) ? (T) front : top;
    }

    /** When the first element ends, or {@link Env#NEVER}. */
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

    /** Adds an element that is to end at another moment than before. */
    public void add(T element, long expiresNs) {
        element.expiresNs = expiresNs;
        add(element);
    }

    /** Takes out an element that is in this heap. */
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

    /** Gives an element of this heap another moment. */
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

    /** Gives back the room of what has left. */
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
