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

/** Messages of the last heartbeats, for whoever asks for them. Only what was found good is here. */
final class MessageCache {
    /** One message, and how often each peer got it for the asking. */
    static final class Kept {
        final Bytes id;
        final GossipMessage message;
        /** An own one that nobody has been sent yet. */
        boolean unheard;

        private final Map<Neighbour, Integer> answers = new HashMap<>(2);

        Kept(Bytes id, GossipMessage message) {
            this.id = id;
            this.message = message;
        }

        /** How often this peer got it, this time included. */
        int answer(Neighbour peer) {
            return answers.merge(peer, 1, Integer::sum);
        }
    }

    private final int windows;
    private final int told;
    private final long bytesMax;
    private final Map<Bytes, Kept> messages = new HashMap<>();
    /** By heartbeat, the present one first. */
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

    /** What gossip in this topic is about. */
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

    /** Own messages in this topic that nobody was there for; they are heard from now on. */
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

    /** A heartbeat has passed. */
    void shift() {
        history.addFirst(new ArrayDeque<>());
        if (history.size() > windows) {
            history.removeLast().forEach(this::drop);
        }
    }

    /** Whether there is anything to forget. */
    boolean isEmpty() {
        return messages.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
