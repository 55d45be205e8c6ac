package dev.starling.gossipsub;

import dev.starling.core.Bytes;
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
    static final class Kept {
        final Bytes id;
        final GossipMessage message;
        /** Whether this is our own message and has not been sent to any peer yet. */
        boolean unheard;

        private final Map<Neighbour, Integer> answers = new HashMap<>(2);

        Kept(Bytes id, GossipMessage message) {
            this.id = id;
            this.message = message;
        }

        /** Counts a request by {@code peer}, and returns the number of its requests including this one. */
        int answer(Neighbour peer) {
            return answers.merge(peer, 1, Integer::sum);
        }
    }

    private final int windows;
    private final int told;
    private final long bytesMax;
    private final Map<Bytes, Kept> messages = new HashMap<>();
    /** One window of messages per heartbeat, the current window first. */
    private final Deque<Deque<Kept>> history = new ArrayDeque<>();

    private long bytes;

    MessageCache(GossipConfig.Gossip gossip, long bytesMax) {
        windows = gossip.windows();
        told = gossip.told();
        this.bytesMax = bytesMax;
        history.addFirst(new ArrayDeque<>());
    }

    Kept add(Bytes id, GossipMessage message) {
        Kept kept = new Kept(id, message);
        if (messages.putIfAbsent(id, kept) == null) {
            history.getFirst().add(kept);
            bytes += message.encoded().length();
            while (bytes > bytesMax && messages.size() > 1) {
                dropOldest();
            }
        }
        return kept;
    }

    private void dropOldest() {
        Iterator<Deque<Kept>> oldestFirst = history.descendingIterator();
        while (oldestFirst.hasNext()) {
            Kept oldest = oldestFirst.next().poll();
            if (oldest != null) {
                drop(oldest);
                return;
            }
        }
    }

    private void drop(Kept kept) {
        messages.remove(kept.id);
        bytes -= kept.message.encoded().length();
    }

    @Nullable
    Kept get(Bytes id) {
        return messages.get(id);
    }

    /** Returns the messages of the topic that are recent enough to be advertised with IHAVE. */
    List<Kept> told(String topic) {
        List<Kept> found = new ArrayList<>();
        int window = 0;
        for (Deque<Kept> one : history) {
            if (window++ == told) {
                break;
            }
            for (Kept kept : one) {
                if (kept.message.topic().equals(topic)) {
                    found.add(kept);
                }
            }
        }
        return found;
    }

    /** Returns our own messages in the topic that had no recipient, and marks them as sent. */
    List<Kept> takeUnheard(String topic) {
        List<Kept> found = new ArrayList<>(0);
        for (Deque<Kept> one : history.reversed()) {
            for (Kept kept : one) {
                if (kept.unheard && kept.message.topic().equals(topic)) {
                    found.add(kept);
                }
            }
        }
        found.forEach(kept -> kept.unheard = false);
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

    long bytes() {
        return bytes;
    }
}
