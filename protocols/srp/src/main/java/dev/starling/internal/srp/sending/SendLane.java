package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.Expiring;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The queued datagrams of one class, with one queue per destination and round-robin among the destinations. The
 * datagrams are also linked by age across destinations, so the oldest is found in constant time.
 */
final class SendLane {
    /** A destination with queued datagrams. Its expiry time is the time at which it may be sent to again. */
    static final class Destination extends Expiring {
        final Endpoint key;

        /** The flows by class. An element is null until a datagram of its class is queued. */
        final @Nullable Flow[] flows = new @Nullable Flow[SendClass.COUNT];

        int waiting;

        /** Whether a blocked destination is blocked by congestion control, which does not apply to control packets. */
        boolean congestionLimited;

        Destination(Endpoint key, long order) {
            super(0, order);
            this.key = key;
        }

        /** Returns the number of queued datagrams of this class. */
        int waiting(int index) {
            Flow flow = flows[index];
            return flow == null ? 0 : flow.items.size();
        }

        /** Returns whether the destination has exhausted its rate and waits in the queue's heap. */
        boolean blocked() {
            return inHeap();
        }
    }

    /** The queued datagrams of one class for one destination. */
    static final class Flow {
        final Destination destination;
        private final Deque<Item> items = new ArrayDeque<>(4);

        Flow(Destination destination) {
            this.destination = destination;
        }
    }

    /** A queued datagram. */
    static final class Item {
        final int socket;
        final Endpoint to;
        final byte[] data;
        /** The time after which it is dropped instead of sent. */
        final long expiryNs;

        private @Nullable Flow flow;

        private @Nullable Item older;
        private @Nullable Item younger;

        Item(int socket, Endpoint to, byte[] data, long expiryNs) {
            this.expiryNs = expiryNs;
            this.socket = socket;
            this.to = to;
            this.data = data;
        }
    }

    private final SendClass of;
    private final int index;
    /** The flows whose destinations may be sent to, in round-robin order. Hash codes do not affect that order. */
    private final LinkedHashSet<Flow> rotation = new LinkedHashSet<>(2);

    private @Nullable Item oldest;
    private @Nullable Item youngest;
    private int waiting;
    private int skipped;

    SendLane(SendClass of) {
        this.of = of;
        index = of.ordinal();
    }

    SendClass of() {
        return of;
    }

    int waiting() {
        return waiting;
    }

    /** Returns whether any destination may be sent to. */
    boolean ready() {
        return !rotation.isEmpty();
    }

    /**
     * Returns how many datagrams of other classes have been sent while this class was ready, since it last sent one.
     */
    int skipped() {
        return skipped;
    }

    void countSkipped() {
        skipped++;
    }

    /** Appends a datagram. */
    void add(Destination destination, Item item) {
        Flow flow = destination.flows[index];
        if (flow == null) {
            flow = new Flow(destination);
            destination.flows[index] = flow;
        }
        item.flow = flow;
        item.older = youngest;
        if (youngest == null) {
            oldest = item;
        } else {
            youngest.younger = item;
        }
        youngest = item;
        flow.items.add(item);
        waiting++;
        destination.waiting++;
        if (!destination.blocked() || (destination.congestionLimited && !of.isPaced())) {
            rotation.add(flow);
        }
    }

    /** Returns the next destination in round-robin order. */
    Destination first() {
        return rotation.getFirst().destination;
    }

    /** Returns the datagram that {@link #takeFirst} would remove. */
    Item peekFirst() {
        return rotation.getFirst().items.element();
    }

    /** Removes the next datagram of the next destination, and moves that destination to the end of the rotation. */
    Item takeFirst() {
        Flow flow = rotation.removeFirst();
        skipped = 0;
        Item item = take(flow);
        if (!flow.items.isEmpty()) {
            rotation.add(flow);
        }
        return item;
    }

    /**
     * Drops the oldest datagram for a destination, or the oldest of all if that is null, and returns its destination.
     */
    Destination dropOldest(@Nullable Destination within) {
        Flow flow = within != null ? within.flows[index] : oldest == null ? null : oldest.flow;
        if (flow == null) {
            throw new IllegalStateException("there is no queued datagram to drop");
        }
        take(flow);
        if (flow.items.isEmpty()) {
            rotation.remove(flow);
        }
        return flow.destination;
    }

    private Item take(Flow flow) {
        Item item = flow.items.remove();
        if (item.older == null) {
            oldest = item.younger;
        } else {
            item.older.younger = item.younger;
        }
        if (item.younger == null) {
            youngest = item.older;
        } else {
            item.younger.older = item.older;
        }
        waiting--;
        flow.destination.waiting--;
        return item;
    }

    /** Takes a destination that has exhausted its rate out of the rotation until it is resumed. */
    void suspend(Destination destination) {
        Flow flow = destination.flows[index];
        if (flow != null && (of.isPaced() || !destination.congestionLimited)) {
            rotation.remove(flow);
        }
    }

    void resume(Destination destination) {
        Flow flow = destination.flows[index];
        if (flow != null && !flow.items.isEmpty()) {
            rotation.add(flow);
        }
    }
}
