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

/** The questions that wait for an answer, and who waits. */
final class Asks {
    /** Who has asked. */
    interface Asker {
        /** @param answer empty for a question without one */
        void answered(KadPeer peer, Optional<KadMessage> answer);

        /** It takes its time; the answer may still come. */
        void slow(KadPeer peer);

        void failed(KadPeer peer);
    }

    /** One question. */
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

    /** Takes a question that is settled; null where nobody waits for it any more. */
    @Nullable
    Ask take(long number) {
        return waiting.remove(number);
    }

    /** Tells those who have waited for long enough. */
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
