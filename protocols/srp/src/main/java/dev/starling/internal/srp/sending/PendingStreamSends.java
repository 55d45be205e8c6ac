package dev.starling.internal.srp.sending;

import dev.starling.internal.srp.peers.KnownPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tracks the local STREAM messages whose last datagram is still queued, with the tokens of their commands. */
public final class PendingStreamSends {
    private record PendingSend(long token, KnownPeer hop) {}

    @SuppressWarnings("ArrayAsKeyOfSetOrMap") // Keyed by the identity of the queued array.
    private final Map<byte[], PendingSend> waiting = new LinkedHashMap<>(0);

    /** Registers a datagram that is about to be queued as the last one of a message. */
    public void expect(byte[] last, long token, KnownPeer hop) {
        waiting.put(last, new PendingSend(token, hop));
    }

    /** Handles a datagram that has left the queue. Returns the token of the message whose last one it is, or null. */
    public @Nullable Long onDequeued(byte[] data) {
        PendingSend ended = waiting.isEmpty() ? null : waiting.remove(data);
        return ended == null ? null : ended.token();
    }

    /**
     * Removes and returns the tokens of dropped messages, which are those whose next hop has nothing queued any more.
     */
    public List<Long> removeDropped(Predicate<KnownPeer> isQueueEmpty) {
        List<Long> dropped = new ArrayList<>();
        waiting.values().removeIf(each -> isQueueEmpty.test(each.hop()) && dropped.add(each.token()));
        return dropped;
    }
}
