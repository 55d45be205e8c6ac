package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * A reorder buffer that passes messages to a handler in causal order, so that each message comes after its predecessor
 * (docs/protocol/srp.md §2). Packets arrive in any order. While the peer requests a missing message, its successors
 * wait in this buffer.
 *
 * <pre>{@code cluster.subscribe(CausalOrder.of(message -> show(message)));}</pre>
 *
 * <p>Most applications should use {@link PeerGroup#subscribeInOrder} instead. It adds a timeout, and with a
 * {@link PeerStore} it delivers buffered messages again after a restart. This class does neither.
 *
 * <p>If more than {@code waitingMax} messages are buffered, the oldest is delivered without its predecessor, which may
 * have expired or never existed. {@link #outOfOrderCount()} counts these deliveries. The ids of the last
 * {@code rememberedMax} delivered messages are remembered as predecessors.
 *
 * <p>This class is not thread-safe. It expects one message at a time, as a subscription delivers them, and calls the
 * handler on the calling thread.
 */
final class CausalOrder implements Consumer<Message> {

    private final Consumer<Message> handler;
    private final int waitingMax;
    private final int rememberedMax;
    private final SequencedSet<Bytes> delivered = new LinkedHashSet<>();
    private final SequencedMap<Bytes, Message> waiting = new LinkedHashMap<>();
    private final Map<Bytes, List<Message>> successors = new LinkedHashMap<>();
    private long overtaken;

    private CausalOrder(Consumer<Message> handler, int waitingMax, int rememberedMax) {
        if (waitingMax < 0 || rememberedMax < 1) {
            throw new IllegalArgumentException("waitingMax must be at least 0 and rememberedMax at least 1, not "
                    + waitingMax + " and " + rememberedMax);
        }
        this.handler = handler;
        this.waitingMax = waitingMax;
        this.rememberedMax = rememberedMax;
    }

    /**
     * Returns a buffer for {@code handler} with the given limits.
     *
     * @param waitingMax the maximum number of buffered messages, at least 0
     * @param rememberedMax the number of delivered message ids to remember, at least 1
     * @throws IllegalArgumentException if a limit is too small
     */
    public static CausalOrder of(Consumer<Message> handler, int waitingMax, int rememberedMax) {
        return new CausalOrder(handler, waitingMax, rememberedMax);
    }

    @Override
    public void accept(Message message) {
        if (delivered.contains(message.packetId()) || waiting.containsKey(message.packetId())) {
            return;
        }
        Bytes previous = message.previousId().orElse(null);
        if (previous == null || delivered.contains(previous)) {
            deliver(message);
            return;
        }
        waiting.put(message.packetId(), message);
        successors.computeIfAbsent(previous, id -> new ArrayList<>()).add(message);
        while (waiting.size() > waitingMax) {
            deliverOutOfOrder(waiting.firstEntry().getValue());
        }
    }

    /**
     * Marks a message as already delivered and delivers its buffered successors. Use this for messages that this peer
     * published itself or processed earlier.
     */
    public void markDelivered(Bytes packetId) {
        if (!waiting.containsKey(packetId)) {
            remember(packetId);
            List<Message> next = successors.remove(packetId);
            if (next != null) {
                next.forEach(this::deliver);
            }
        }
    }

    private void remember(Bytes packetId) {
        delivered.add(packetId);
        if (delivered.size() > rememberedMax) {
            delivered.removeFirst();
        }
    }

    /**
     * Stops waiting for the missing predecessor of a buffered message. Delivers the message now, after any of its
     * predecessors that are also buffered. Does nothing if the message is not buffered.
     */
    public void deliverWithoutPredecessor(Bytes packetId) {
        Message first = waiting.get(packetId);
        // An untrusted peer may link messages in a cycle.
        for (int steps = 0; first != null; steps++) {
            Message before = first.previousId().map(waiting::get).orElse(null);
            if (before == null || steps > waiting.size()) {
                deliverOutOfOrder(first);
                return;
            }
            first = before;
        }
    }

    private void deliverOutOfOrder(Message message) {
        overtaken++;
        waiting.remove(message.packetId());
        message.previousId().ifPresent(previous -> {
            List<Message> others = successors.getOrDefault(previous, new ArrayList<>());
            others.remove(message);
            if (others.isEmpty()) {
                successors.remove(previous);
            }
        });
        deliver(message);
    }

    /**
     * Delivers a message and its successors. This is iterative because an untrusted peer controls the length of the
     * chain.
     */
    private void deliver(Message first) {
        Deque<Message> ready = new ArrayDeque<>();
        ready.add(first);
        while (!ready.isEmpty()) {
            Message message = ready.remove();
            waiting.remove(message.packetId());
            remember(message.packetId());
            List<Message> next = successors.remove(message.packetId());
            if (next != null) {
                ready.addAll(next);
            }
            handler.accept(message);
        }
    }

    /** Returns whether the message with this id is buffered, waiting for its predecessor. */
    public boolean isBuffered(Bytes packetId) {
        return waiting.containsKey(packetId);
    }

    /** Returns the number of buffered messages. */
    public int bufferedCount() {
        return waiting.size();
    }

    /** Returns the number of messages that were delivered without their predecessor. */
    public long outOfOrderCount() {
        return overtaken;
    }
}
