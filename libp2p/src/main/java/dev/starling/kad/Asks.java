package dev.starling.kad;

import dev.starling.core.Env;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the DHT requests that are in flight, together with their callbacks. */
final class Asks {
    /** The callbacks for the outcome of a request. */
    interface Asker {
        /**
         * Handles a successful request.
         *
         * @param answer the response, or empty for a request type that has no response
         */
        void answered(KadPeer peer, Optional<KadMessage> answer);

        /** Reports that the peer is slow. Its response may still arrive. */
        void slow(KadPeer peer);

        void failed(KadPeer peer);
    }

    /** A request in flight. */
    record Ask(KadPeer peer, KadMessage.Type type, Asker asker) {}

    private record Late(long atNs, long number) {}

    private final long patienceNs;
    private final Map<Long, Ask> waiting = new HashMap<>();
    private final Deque<Late> late = new ArrayDeque<>();
    private long next;

    Asks(long patienceNs) {
        this.patienceNs = patienceNs;
    }

    void ask(KadPeer peer, KadMessage question, Asker asker, Env<? super KadOutput> env) {
        long number = next++;
        waiting.put(number, new Ask(peer, question.type(), asker));
        late.add(new Late(env.nowNs() + patienceNs, number));
        env.out(new KadOutput.Ask(number, peer, question));
    }

    /** Removes and returns a request that has completed, or returns null if it is no longer tracked. */
    @Nullable
    Ask take(long number) {
        return waiting.remove(number);
    }

    /** Notifies the callbacks of the requests that have become slow. */
    void tick(long nowNs) {
        for (Late first = late.peek(); first != null && first.atNs <= nowNs; first = late.peek()) {
            late.remove();
            Ask ask = waiting.get(first.number);
            if (ask != null) {
                ask.asker.slow(ask.peer);
            }
        }
    }

    long deadlineNs() {
        while (!late.isEmpty() && !waiting.containsKey(late.getFirst().number)) {
            late.removeFirst();
        }
        return late.isEmpty() ? Env.NEVER : late.getFirst().atNs;
    }
}
