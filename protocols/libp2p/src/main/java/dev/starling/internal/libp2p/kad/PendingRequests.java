package dev.starling.internal.libp2p.kad;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Tracks the DHT requests that are in flight, together with their callbacks. */
final class PendingRequests {
    /** The callbacks for the outcome of a request. */
    interface Callback {
        /**
         * Handles a successful request.
         *
         * @param response the response, or empty for a request type that has no response
         */
        void onResponse(KadPeer peer, Optional<KadMessage> response);

        /** Reports that the peer is slow. Its response may still arrive. */
        void onSlow(KadPeer peer);

        void onFailure(KadPeer peer);

        /** Returns whether responses no longer matter. */
        default boolean isFinished() {
            return false;
        }
    }

    /** A request in flight. */
    record Request(KadPeer peer, KadMessage.Type type, Callback callback) {}

    private record SlowDeadline(long atNs, long number) {}

    private final long slowAfterNs;
    private final Map<Long, Request> inFlight = new HashMap<>();
    private final Deque<SlowDeadline> slowDeadlines = new ArrayDeque<>();
    private final Map<Long, Request> slow = new LinkedHashMap<>(0);
    private long next;

    PendingRequests(long slowAfterNs) {
        this.slowAfterNs = slowAfterNs;
    }

    void send(KadPeer peer, KadMessage message, Callback callback, Env<? super KadOutput> env) {
        long number = next++;
        inFlight.put(number, new Request(peer, message.type(), callback));
        slowDeadlines.add(new SlowDeadline(env.nowNs() + slowAfterNs, number));
        env.out(new KadOutput.Ask(number, peer, message));
    }

    /** Removes and returns a request that has completed, or returns null if it is no longer tracked. */
    @Nullable
    Request take(long number) {
        slow.remove(number);
        return inFlight.remove(number);
    }

    /** Offers each slow request that no callback waits for once. It stays in flight unless the predicate reports that it is cancelled. */
    void cancelAbandoned(LongPredicate cancel) {
        if (slow.isEmpty()) {
            return;
        }
        List<Long> abandoned = slow.entrySet().stream()
                .filter(request -> request.getValue().callback.isFinished())
                .map(Map.Entry::getKey)
                .toList();
        for (long number : abandoned) {
            slow.remove(number);
            if (cancel.test(number)) {
                inFlight.remove(number);
            }
        }
    }

    /** Notifies the callbacks of the requests that have become slow. */
    void tick(long nowNs) {
        for (SlowDeadline first = slowDeadlines.peek();
                first != null && first.atNs <= nowNs;
                first = slowDeadlines.peek()) {
            slowDeadlines.remove();
            Request request = inFlight.get(first.number);
            if (request != null) {
                slow.put(first.number, request);
                request.callback.onSlow(request.peer);
            }
        }
    }

    long deadlineNs() {
        while (!slowDeadlines.isEmpty() && !inFlight.containsKey(slowDeadlines.getFirst().number)) {
            slowDeadlines.removeFirst();
        }
        return slowDeadlines.isEmpty() ? Env.NEVER : slowDeadlines.getFirst().atNs;
    }
}
