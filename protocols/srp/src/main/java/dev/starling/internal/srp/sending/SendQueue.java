package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.ExpiryHeap;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.srp.sending.SendLane.Destination;
import dev.starling.internal.srp.sending.SendLane.Item;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of outgoing datagrams (docs/protocol/srp.md §11 and §20). It applies a total rate limit, a limit
 * per destination and congestion control, schedules by class, and serves the destinations of a class round-robin.
 *
 * <p>A higher class is sent first, but a class that has been skipped {@value #SKIPPED_MAX} times sends one
 * datagram, so no class starves. When the queue or one destination's share of it is full, the oldest datagram of the
 * lowest class is dropped, which may be the new one. Control packets are dropped only if nothing else is queued.
 *
 * <p>Call {@link #send} for each datagram and {@link #drain} once after handling each input, and use {@link #nextNs} as
 * a deadline. If nothing is queued and the rates allow it, a datagram is sent immediately.
 */
public final class SendQueue {
    /** The total burst size in datagrams. */
    public static final int BURST = 128;

    /** The burst size for one endpoint in datagrams. */
    static final int BURST_PER_PEER = 64;

    /** The number of times that a class is skipped before it sends one datagram. */
    static final int SKIPPED_MAX = 32;

    /**
     * The divisor that gives one destination's share of the queue. By default, the share holds all fragments of a 1 MiB
     * message.
     */
    private static final int DESTINATION_SHARE = 4;

    private static final int CONTROL_SHARE = 32;
    private static final int RATES_MAX = 4096;
    private static final int OPENER_BURST_SHARE = 4;

    /** The batch size for port openers. Waking up for each one would cost more than sending it. */
    private static final int OPENERS_TOGETHER = 16;

    /**
     * A datagram that was dropped because the queue was full.
     *
     * @param of its class
     * @param newcomer whether it is the datagram that was being added; otherwise that one is now queued
     */
    public record Loss(SendClass of, boolean newcomer) {}

    /** The callback that transmits datagrams. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Transmits a datagram.
         *
         * @param data the bytes, whose ownership passes to the sink
         */
        void send(int socket, Endpoint to, byte[] data);

        /** Receives a datagram that has expired in the queue. */
        default void expired(byte[] data) {}
    }

    /**
     * The capacity and rates of a queue.
     *
     * @param waiting the maximum total number of queued datagrams
     * @param perSecond the total number of datagrams per second
     * @param perSecondPerPeer the number of datagrams per second to one endpoint
     * @param openers the number of port openers in one traversal, which are sent within half a second
     */
    public record Limits(int waiting, int perSecond, int perSecondPerPeer, int openers) {}

    private final int max;
    private final int destinationMax;
    private final TokenBucket total;
    private final TokenBucket openers;
    private final int openersTogether;
    private final RateTable<Endpoint> rates;
    private final @Nullable CongestionControllers congestion;
    private final SendLane[] lanes = new SendLane[SendClass.COUNT];
    private final long[] dropped = new long[SendClass.COUNT];
    // This map is never iterated.
    private final Map<Endpoint, Destination> destinations = new HashMap<>();
    /** The destinations that have exhausted their rate. */
    private final ExpiryHeap<Destination> blocked = new ExpiryHeap<>();

    private int waiting;
    private long order;

    /** Creates a queue that applies only its rate limits, without congestion control. */
    public SendQueue(Limits limits) {
        this(limits, null);
    }

    public SendQueue(Limits limits, @Nullable CongestionControllers congestion) {
        this.congestion = congestion;
        max = limits.waiting();
        destinationMax = Math.max(1, max / DESTINATION_SHARE);
        total = TokenBucket.perSecond(limits.perSecond(), BURST);
        rates = RateTable.perSecond(limits.perSecondPerPeer(), BURST_PER_PEER, RATES_MAX);
        // All ports of one traversal open within half a second, because the remote peer tries for two seconds.
        openers = TokenBucket.perSecond(2L * limits.openers(), Math.max(1, limits.openers() / OPENER_BURST_SHARE));
        openersTogether = Math.clamp(limits.openers() / OPENER_BURST_SHARE, 1, OPENERS_TOGETHER);
        for (int i = 0; i < lanes.length; i++) {
            lanes[i] = new SendLane(SendClass.of(i));
        }
    }

    /**
     * Sends a datagram immediately if nothing is ahead of it and the rates allow it, and otherwise queues it.
     *
     * @param data the bytes, whose ownership passes to the queue
     * @return the datagram dropped because the queue was full, or null
     */
    @Nullable
    public Loss send(Endpoint to, int socket, byte[] data, SendClass sendClass, long nowNs, Sink sink) {
        return send(to, socket, data, sendClass, nowNs, Env.NEVER, sink);
    }

    /** Sends a datagram like the method above, but drops it if it is still queued after {@code expiryNs}. */
    @Nullable
    public Loss send(Endpoint to, int socket, byte[] data, SendClass sendClass, long nowNs, long expiryNs, Sink sink) {
        if (sendClass != SendClass.OPENER
                && nothingBefore(to, nowNs)
                && total.has(1, nowNs)
                && tryAcquire(to, sendClass, nowNs)) {
            total.take(1, nowNs);
            sink.send(socket, to, data);
            return null;
        }
        return enqueue(new Item(socket, to, data, expiryNs), sendClass);
    }

    private boolean tryAcquire(Endpoint to, SendClass sendClass, long nowNs) {
        return (congestion == null || (rates.has(to, 1, nowNs) && congestion.take(to, sendClass, nowNs)))
                && rates.take(to, 1, nowNs);
    }

    private boolean nothingBefore(Endpoint to, long nowNs) {
        if (waiting == 0) {
            return true;
        }
        return !anyReadyButOpeners()
                && !lanes[SendClass.OPENER.ordinal()].ready()
                && blocked.nextNs() > nowNs
                && !destinations.containsKey(to);
    }

    /** Returns whether any datagram other than a port opener is queued for a destination that could take it now. */
    public boolean anyReadyButOpeners() {
        for (SendLane lane : lanes) {
            if (lane.of() != SendClass.OPENER && lane.ready()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Empties the queue regardless of the rates. It sends up to {@code maxPerDestination} datagrams per destination
     * and no port openers, and returns the number of message datagrams that it dropped.
     */
    public int flush(int maxPerDestination, Sink sink) {
        resume(Env.NEVER);
        Map<Endpoint, Integer> sent = new HashMap<>();
        int left = 0;
        for (SendLane lane : lanes) {
            while (lane.ready()) {
                Destination destination = lane.first();
                Item item = lane.takeFirst();
                onDequeued(destination);
                if (lane.of() != SendClass.OPENER && sent.merge(item.to, 1, Integer::sum) <= maxPerDestination) {
                    sink.send(item.socket, item.to, item.data);
                } else if (lane.of().isPaced()) {
                    left++;
                }
            }
        }
        return left;
    }

    /**
     * Appends a datagram to the queue of its class and destination.
     *
     * @param data the bytes, whose ownership passes to the queue
     * @return the datagram dropped because the queue was full, or null
     */
    @Nullable
    public Loss enqueue(Endpoint to, int socket, byte[] data, SendClass sendClass) {
        return enqueue(new Item(socket, to, data, Env.NEVER), sendClass);
    }

    private @Nullable Loss enqueue(Item item, SendClass sendClass) {
        // Port openers go to hundreds of ports of one address, which count as one destination.
        Endpoint key = sendClass == SendClass.OPENER ? new Endpoint(item.to.ip(), 0) : item.to;
        Destination destination = destinations.get(key);
        boolean destinationFull = destination != null && destination.waiting >= destinationMax;
        Loss loss = null;
        if (destinationFull || waiting >= max) {
            Destination within = destinationFull ? destination : null;
            SendClass loser = lowest(within);
            loss = new Loss(loser, false);
            if (loser.ordinal() < sendClass.ordinal()) {
                dropped[sendClass.ordinal()]++;
                return new Loss(sendClass, true);
            }
            dropped[loser.ordinal()]++;
            onDequeued(lanes[loser.ordinal()].dropOldest(within));
        }
        add(key, item, sendClass);
        return loss;
    }

    /** Returns the lowest class with queued datagrams, for one destination or, if that is null, for any. */
    private SendClass lowest(@Nullable Destination within) {
        for (int i = SendClass.COUNT - 1; i >= 0; i--) {
            if (within == null ? lanes[i].waiting() > 0 : within.waiting(i) > 0) {
                return SendClass.of(i);
            }
        }
        throw new IllegalStateException("the queue is full but holds no datagram");
    }

    private void add(Endpoint key, Item item, SendClass sendClass) {
        Destination destination = destinations.get(key);
        if (destination == null) {
            destination = new Destination(key, order++);
            destinations.put(key, destination);
        }
        lanes[sendClass.ordinal()].add(destination, item);
        waiting++;
    }

    /** Updates the accounting after a datagram for this destination has left the queue. */
    private void onDequeued(Destination destination) {
        waiting--;
        if (destination.waiting == 0) {
            destinations.remove(destination.key);
            if (destination.blocked()) {
                blocked.remove(destination);
            }
        }
    }

    /** Sends all datagrams that the rates allow now. */
    public void drain(long nowNs, Sink sink) {
        resume(nowNs);
        while (waiting > 0 && total.has(1, nowNs)) {
            SendLane lane = next(nowNs);
            if (lane == null) {
                return;
            }
            Destination destination = lane.first();
            if (lane.peekFirst().expiryNs < nowNs) {
                Item item = lane.takeFirst();
                onDequeued(destination);
                sink.expired(item.data);
            } else if (tryAcquire(destination.key, lane.of(), nowNs)) {
                total.take(1, nowNs);
                if (lane.of() == SendClass.OPENER) {
                    openers.take(1, nowNs);
                }
                Item item = lane.takeFirst();
                onDequeued(destination);
                countSkipped(lane);
                sink.send(item.socket, item.to, item.data);
            } else {
                suspend(destination, nowNs);
            }
        }
    }

    /** Returns the lane to send from next, or null if nothing may be sent. */
    private @Nullable SendLane next(long nowNs) {
        SendLane first = null;
        for (SendLane lane : lanes) {
            if (lane.ready() && mayGo(lane, nowNs)) {
                if (first != null && lane.skipped() >= SKIPPED_MAX) {
                    return lane;
                }
                first = first == null ? lane : first;
            }
        }
        return first;
    }

    private boolean mayGo(SendLane lane, long nowNs) {
        return lane.of() != SendClass.OPENER || openers.has(1, nowNs);
    }

    private void countSkipped(SendLane sentLane) {
        for (int i = sentLane.of().ordinal() + 1; i < lanes.length; i++) {
            if (lanes[i].ready()) {
                lanes[i].countSkipped();
            }
        }
    }

    private void suspend(Destination destination, long nowNs) {
        if (destination.blocked()) {
            blocked.remove(destination);
        }
        destination.congestionLimited = rates.has(destination.key, 1, nowNs);
        for (SendLane lane : lanes) {
            lane.suspend(destination);
        }
        blocked.add(
                destination,
                congestion != null && destination.congestionLimited
                        ? congestion.nextNs(destination.key)
                        : rates.nextNs(destination.key, 1));
    }

    /** Handles the pong of a ping that measures a path (see {@link CongestionController#lastPong}). */
    public void onPong(Endpoint from, CongestionController.Mark mark, long count, long nowNs) {
        mark.controller().onPong(mark, count, nowNs);
        Destination destination = destinations.get(from);
        if (destination != null && destination.blocked() && destination.congestionLimited) {
            blocked.move(destination, nowNs);
        }
    }

    /** Drops the messages queued for an endpoint that no longer has a peer, and returns their number. */
    public int abandon(Endpoint to) {
        if (congestion != null) {
            congestion.remove(to);
        }
        Destination destination = destinations.get(to);
        if (destination == null) {
            return 0;
        }
        int count = 0;
        for (SendLane lane : lanes) {
            while (lane.of().isPaced() && destination.waiting(lane.of().ordinal()) > 0) {
                onDequeued(lane.dropOldest(destination));
                count++;
            }
        }
        return count;
    }

    private void resume(long nowNs) {
        for (Destination it = blocked.first(); it != null && it.expiresNs() <= nowNs; it = blocked.first()) {
            blocked.remove(it);
            for (SendLane lane : lanes) {
                lane.resume(it);
            }
        }
    }

    /**
     * Returns the time at which {@link #drain} can next send, which may be in the past, or {@link Env#NEVER} if the
     * queue is empty.
     */
    public long nextNs() {
        if (waiting == 0) {
            return Env.NEVER;
        }
        long nextNs = blocked.nextNs();
        for (SendLane lane : lanes) {
            if (lane.ready()) {
                nextNs = Math.min(
                        nextNs,
                        lane.of() == SendClass.OPENER ? openers.nextNs(Math.min(openersTogether, lane.waiting())) : 0);
            }
        }
        return Math.max(nextNs, total.nextNs(1));
    }

    /** Returns how many more datagrams for this endpoint can be queued before one is dropped. */
    int remainingCapacity(Endpoint to) {
        Destination destination = destinations.get(to);
        int waitingThere = destination == null ? 0 : destination.waiting;
        return Math.max(0, Math.min(max - waiting, destinationMax - waitingThere));
    }

    /**
     * Returns how many more datagrams of a class can be queued for this endpoint before one of that or a higher class
     * is dropped. Some capacity is reserved for control packets.
     */
    public int remainingCapacity(Endpoint to, SendClass sendClass) {
        int inAll = max;
        for (int i = 0; i <= sendClass.ordinal(); i++) {
            inAll -= lanes[i].waiting();
        }
        return Math.min(inAll, destinationMax - waiting(to, sendClass)) - destinationMax / CONTROL_SHARE;
    }

    /** Returns the number of queued datagrams. */
    public int waiting() {
        return waiting;
    }

    /** Returns the number of queued datagrams of one class. */
    public int waiting(SendClass of) {
        return lanes[of.ordinal()].waiting();
    }

    /** Returns the number of datagrams queued for one endpoint in this and all higher classes. */
    public int waiting(Endpoint to, SendClass upTo) {
        Destination destination = destinations.get(to);
        int count = 0;
        for (int i = 0; destination != null && i <= upTo.ordinal(); i++) {
            count += destination.waiting(i);
        }
        return count;
    }

    /** Returns the number of datagrams of one class that were dropped because the queue was full. */
    long dropped(SendClass of) {
        return dropped[of.ordinal()];
    }

    /** Removes the state of idle endpoints. */
    public void expire(long nowNs) {
        rates.expire(nowNs);
        if (congestion != null) {
            congestion.expire(nowNs);
        }
    }
}
