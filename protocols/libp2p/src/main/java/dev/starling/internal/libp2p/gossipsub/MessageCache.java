package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.libp2p.GossipMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The message cache (mcache). It holds the validated messages of the last few heartbeats, to serve IWANT requests. */
final class MessageCache {
    /** A cached message, with the number of times that each peer has requested it. */
    static final class CachedMessage {
        final Bytes id;
        final GossipMessage message;
        /** Whether this is our own message and has not been sent to any peer yet. */
        boolean unsent;

        private final Map<GossipPeer, Integer> requests = new HashMap<>(2);

        CachedMessage(Bytes id, GossipMessage message) {
            this.id = id;
            this.message = message;
        }

        /** Counts a request by {@code peer}, and returns the number of its requests including this one. */
        int countRequest(GossipPeer peer) {
            return requests.merge(peer, 1, Integer::sum);
        }
    }

    private final int windows;
    private final int gossipWindows;
    private final long bytesMax;
    private final Map<Bytes, CachedMessage> messages = new HashMap<>();
    /** One window of messages per heartbeat, the current window first. */
    private final Deque<Deque<CachedMessage>> history = new ArrayDeque<>();

    private long bytes;

    MessageCache(GossipConfig.Gossip gossip, long bytesMax) {
        windows = gossip.historyLength();
        gossipWindows = gossip.historyGossip();
        this.bytesMax = bytesMax;
        history.addFirst(new ArrayDeque<>());
    }

    CachedMessage add(Bytes id, GossipMessage message) {
        CachedMessage cached = new CachedMessage(id, message);
        if (messages.putIfAbsent(id, cached) == null) {
            history.getFirst().add(cached);
            bytes += message.encoded().length();
            while (bytes > bytesMax && messages.size() > 1) {
                dropOldest();
            }
        }
        return cached;
    }

    private void dropOldest() {
        Iterator<Deque<CachedMessage>> oldestFirst = history.descendingIterator();
        while (oldestFirst.hasNext()) {
            CachedMessage oldest = oldestFirst.next().poll();
            if (oldest != null) {
                drop(oldest);
                return;
            }
        }
    }

    private void drop(CachedMessage cached) {
        messages.remove(cached.id);
        bytes -= cached.message.encoded().length();
    }

    @Nullable
    CachedMessage get(Bytes id) {
        return messages.get(id);
    }

    /** Returns the messages that are recent enough to be advertised with IHAVE. */
    Map<String, List<CachedMessage>> recentByTopic() {
        if (messages.isEmpty()) {
            return Map.of();
        }
        Map<String, List<CachedMessage>> found = new HashMap<>();
        int window = 0;
        for (Deque<CachedMessage> one : history) {
            if (window++ == gossipWindows) {
                break;
            }
            for (CachedMessage cached : one) {
                found.computeIfAbsent(cached.message.topic(), topic -> new ArrayList<>())
                        .add(cached);
            }
        }
        return found;
    }

    /** Returns our own messages in the topic that had no recipient, and marks them as sent. */
    List<CachedMessage> takeUnsent(String topic) {
        List<CachedMessage> found = new ArrayList<>(0);
        for (Deque<CachedMessage> one : history.reversed()) {
            for (CachedMessage cached : one) {
                if (cached.unsent && cached.message.topic().equals(topic)) {
                    found.add(cached);
                }
            }
        }
        found.forEach(cached -> cached.unsent = false);
        return found;
    }

    /** Starts a new window at a heartbeat, and drops the oldest one if the cache has too many. */
    void shift() {
        history.addFirst(new ArrayDeque<>());
        if (history.size() > windows) {
            history.removeLast().forEach(this::drop);
        }
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }
}
