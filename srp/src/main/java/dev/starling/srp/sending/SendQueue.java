package dev.starling.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.srp.sending.SendLane.Destination;
import dev.starling.srp.sending.SendLane.Item;
import dev.starling.tables.ExpiryHeap;
import dev.starling.tables.RateTable;
import dev.starling.tables.TokenBucket;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Datagrams on their way out: paced in all, for each destination and by what its path takes, by class, in turn among the destinations of a
 * class, from a bounded queue (docs/protocol/srp.md §11 and §20).
 *
 * <p>A higher class goes first, except that a class that is passed over {@value #PASSED_OVER_MAX} times has one datagram
 * in between: nothing starves. When the queue is full, or one destination's part of it, the oldest datagram of the
 * lowest class is dropped, which may be the new one; control packets are lost only when nothing else is left to lose.
 *
 * <p>Use {@link #send} for each datagram, {@link #drain} once at the end of a reaction, and {@link #nextNs} as a
 * deadline. While nothing waits and the rates allow, a datagram goes straight through.
 */
public final class SendQueue {
    /** Datagrams that may leave at once, in all. */
    public static final int BURST = 128;

    /** Datagrams that may leave at once to one endpoint. */
    static final int BURST_PER_PEER = 64;

    /** How often a class is passed over before it has one datagram in between. */
    static final int PASSED_OVER_MAX = 32;

    /** One destination may hold this part of the queue: the fragments of a whole message of 1 MiB, by default. */
    private static final int DESTINATION_SHARE = 4;

    private static final int CONTROL_SHARE = 32;
    private static final int RATES_MAX = 4096;
    private static final int OPENER_BURST_SHARE = 4;

    /** Openers leave in handfuls: waking up for each would cost more than sending it. */
    private static final int OPENERS_TOGETHER = 16;

    /**
     * A datagram that had to go.
     *
     * @param of its class
     * @param newcomer whether it is the one that was to be queued; otherwise that one waits now
     */
    public record Loss(SendClass of, boolean newcomer) {}

    /** Takes what leaves. */
    @FunctionalInterface
    public interface Sink {
        /** @param data given away */
        void send(int socket, Endpoint to, byte[] data);
    }

    /**
     * How much may wait and leave.
     *
     * @param waiting datagrams waiting in all
     * @param perSecond datagrams a second in all
     * @param perSecondPerPeer datagrams a second to one endpoint
     * @param openers those of one traversal, which leave in less than half a second
     */
    public record Limits(int waiting, int perSecond, int perSecondPerPeer, int openers) {}

    private final int max;
    private final int destinationMax;
    private final TokenBucket total;
    private final TokenBucket openers;
    private final int openersTogether;
    private final RateTable<Endpoint> rates;
    private final @Nullable Paces paces;
    private final SendLane[] lanes = new SendLane[SendClass.COUNT];
    private final long[] dropped = new long[SendClass.COUNT];
    // Looked up, never iterated.
    private final Map<Endpoint, Destination> destinations = new HashMap<>();
    /** Destinations that have had their rate. */
    private final ExpiryHeap<Destination> blocked = new ExpiryHeap<>();

    private int waiting;
    private long order;

    /** One that keeps to its limits alone, whatever the paths take. */
    public SendQueue(Limits limits) {
        this(limits, null);
    }

    public SendQueue(Limits limits, @Nullable Paces paces) {
        this.paces = paces;
        max = limits.waiting();
        destinationMax = Math.max(1, max / DESTINATION_SHARE);
        total = TokenBucket.perSecond(limits.perSecond(), BURST);
        rates = RateTable.perSecond(limits.perSecondPerPeer(), BURST_PER_PEER, RATES_MAX);
        // All ports of one traversal open in less than half a second: the other side tries for two.
        openers = TokenBucket.perSecond(2L * limits.openers(), Math.max(1, limits.openers() / OPENER_BURST_SHARE));
        openersTogether = Math.clamp(limits.openers() / OPENER_BURST_SHARE, 1, OPENERS_TOGETHER);
        for (int i = 0; i < lanes.length; i++) {
            lanes[i] = new SendLane(SendClass.of(i));
        }
    }

    /**
     * Sends a datagram now if nothing is before it and the rates allow, otherwise enqueues it.
     *
     * @param data given away
     * @return what was lost because the queue is full; null for nothing
     */
    @Nullable
    public Loss send(Endpoint to, int socket, byte[] data, SendClass as, long nowNs, Sink sink) {
        if (as != SendClass.OPENER && nothingBefore(to, nowNs) && total.has(1, nowNs) && takeTurn(to, as, nowNs)) {
            total.take(1, nowNs);
            sink.send(socket, to, data);
            return null;
        }
        return enqueue(to, socket, data, as);
    }

    private boolean takeTurn(Endpoint to, SendClass as, long nowNs) {
        return (paces == null || (rates.has(to, 1, nowNs) && paces.take(to, as, nowNs))) && rates.take(to, 1, nowNs);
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

    /** Whether anything waits that its destination would take now. */
    public boolean anyReadyButOpeners() {
        for (SendLane lane : lanes) {
            if (lane.of() != SendClass.OPENER && lane.ready()) {
                return true;
            }
        }
        return false;
    }

    /** Empties the queue, whatever the rates: the first so many for each destination are sent, without openers. Returns how many messages were not. */
    public int flush(int mostForOne, Sink sink) {
        resume(Env.NEVER);
        Map<Endpoint, Integer> sent = new HashMap<>();
        int left = 0;
        for (SendLane lane : lanes) {
            while (lane.ready()) {
                Destination destination = lane.first();
                Item item = lane.takeFirst();
                gone(destination);
                if (lane.of() != SendClass.OPENER && sent.merge(item.to, 1, Integer::sum) <= mostForOne) {
                    sink.send(item.socket, item.to, item.data);
                } else if (lane.of().isPaced()) {
                    left++;
                }
            }
        }
        return left;
    }

    /**
     * Puts a datagram behind the others of its class and destination.
     *
     * @param data given away
     * @return what was lost because the queue is full; null for nothing
     */
    @Nullable
    public Loss enqueue(Endpoint to, int socket, byte[] data, SendClass as) {
        // Openers go to hundreds of ports of one address: that is one destination.
        Endpoint key = as == SendClass.OPENER ? new Endpoint(to.ip(), 0) : to;
        Destination destination = destinations.get(key);
        boolean destinationFull = destination != null && destination.waiting >= destinationMax;
        Loss loss = null;
        if (destinationFull || waiting >= max) {
            Destination within = destinationFull ? destination : null;
            SendClass loser = lowest(within);
            loss = new Loss(loser, false);
            if (loser.ordinal() < as.ordinal()) {
                dropped[as.ordinal()]++;
                return new Loss(as, true);
            }
            dropped[loser.ordinal()]++;
            gone(lanes[loser.ordinal()].dropOldest(within));
        }
        add(key, new Item(socket, to, data), as);
        return loss;
    }

    /** The lowest class of which something waits, for one destination or for any. */
    private SendClass lowest(@Nullable Destination within) {
        for (int i = SendClass.COUNT - 1; i >= 0; i--) {
            if (within == null ? lanes[i].waiting() > 0 : within.waiting(i) > 0) {
                return SendClass.of(i);
            }
        }
        throw new IllegalStateException("full of nothing");
    }

    private void add(Endpoint key, Item item, SendClass as) {
        Destination destination = destinations.get(key);
        if (destination == null) {
            destination = new Destination(key, order++);
            destinations.put(key, destination);
        }
        lanes[as.ordinal()].add(destination, item);
        waiting++;
    }

    /** One datagram to this destination waits no longer. */
    private void gone(Destination destination) {
        waiting--;
        if (destination.waiting == 0) {
            destinations.remove(destination.key);
            if (destination.blocked()) {
                blocked.remove(destination);
            }
        }
    }

    /** Sends all that may go now. */
    public void drain(long nowNs, Sink sink) {
        resume(nowNs);
        while (waiting > 0 && total.has(1, nowNs)) {
            SendLane lane = next(nowNs);
            if (lane == null) {
                return;
            }
            Destination destination = lane.first();
            if (takeTurn(destination.key, lane.of(), nowNs)) {
                total.take(1, nowNs);
                if (lane.of() == SendClass.OPENER) {
                    openers.take(1, nowNs);
                }
                Item item = lane.takeFirst();
                gone(destination);
                countPassedOver(lane);
                sink.send(item.socket, item.to, item.data);
            } else {
                suspend(destination, nowNs);
            }
        }
    }

    /** The class whose turn it is; null when nothing may go. */
    private @Nullable SendLane next(long nowNs) {
        SendLane first = null;
        for (SendLane lane : lanes) {
            if (lane.ready() && mayGo(lane, nowNs)) {
                if (first != null && lane.passedOver() >= PASSED_OVER_MAX) {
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

    private void countPassedOver(SendLane gone) {
        for (int i = gone.of().ordinal() + 1; i < lanes.length; i++) {
            if (lanes[i].ready()) {
                lanes[i].countPassedOver();
            }
        }
    }

    private void suspend(Destination destination, long nowNs) {
        if (destination.blocked()) {
            blocked.remove(destination);
        }
        destination.byPace = rates.has(destination.key, 1, nowNs);
        for (SendLane lane : lanes) {
            lane.suspend(destination);
        }
        blocked.add(
                destination,
                paces != null && destination.byPace ? paces.nextNs(destination.key) : rates.nextNs(destination.key, 1));
    }

    /** A ping that measures a path has been answered; see {@link Pace#answered}. */
    public void answered(Endpoint from, Pace.Mark mark, long count, long nowNs) {
        mark.of().answered(mark, count, nowNs);
        Destination destination = destinations.get(from);
        if (destination != null && destination.blocked() && destination.byPace) {
            blocked.move(destination, nowNs);
        }
    }

    /** Nobody is at this endpoint any more: drops the messages that wait for it, and returns how many they were. */
    public int abandon(Endpoint to) {
        if (paces != null) {
            paces.forget(to);
        }
        Destination destination = destinations.get(to);
        if (destination == null) {
            return 0;
        }
        int count = 0;
        for (SendLane lane : lanes) {
            while (lane.of().isPaced() && destination.waiting(lane.of().ordinal()) > 0) {
                gone(lane.dropOldest(destination));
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

    /** When {@link #drain} next sends something; may lie in the past. {@link Env#NEVER} when nothing waits. */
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

    /** How many more datagrams this endpoint's part of the queue takes before one is dropped. */
    int room(Endpoint to) {
        Destination destination = destinations.get(to);
        int waitingThere = destination == null ? 0 : destination.waiting;
        return Math.max(0, Math.min(max - waiting, destinationMax - waitingThere));
    }

    /** How many more of a class it takes before one of that class, or a higher one, is dropped; some places are left to control packets. */
    public int room(Endpoint to, SendClass as) {
        int inAll = max;
        for (int i = 0; i <= as.ordinal(); i++) {
            inAll -= lanes[i].waiting();
        }
        return Math.min(inAll, destinationMax - waiting(to, as)) - destinationMax / CONTROL_SHARE;
    }

    /** Datagrams that wait. */
    public int waiting() {
        return waiting;
    }

    /** Datagrams of one class that wait. */
    public int waiting(SendClass of) {
        return lanes[of.ordinal()].waiting();
    }

    /** Datagrams that wait for one endpoint, of this class and those that go before it. */
    public int waiting(Endpoint to, SendClass upTo) {
        Destination destination = destinations.get(to);
        int count = 0;
        for (int i = 0; destination != null && i <= upTo.ordinal(); i++) {
            count += destination.waiting(i);
        }
        return count;
    }

    /** Datagrams of one class dropped so far because the queue was full. */
    long dropped(SendClass of) {
        return dropped[of.ordinal()];
    }

    /** Gives back the memory of endpoints that nothing has gone to lately. */
    public void expire(long nowNs) {
        rates.expire(nowNs);
        if (paces != null) {
            paces.expire(nowNs);
        }
    }

    /** Forgets all that waits. */
    void clear() {
        destinations.clear();
        blocked.clear();
        for (SendLane lane : lanes) {
            lane.clear();
        }
        waiting = 0;
    }
}
