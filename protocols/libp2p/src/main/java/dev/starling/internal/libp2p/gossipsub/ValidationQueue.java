package dev.starling.internal.libp2p.gossipsub;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.GossipConfig;
import dev.starling.core.Bytes;
import dev.starling.libp2p.GossipMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for a validator's verdict. Each topic has its own limits and timeout, and a fair share of a total, so that a slow
 * validator affects no other topic. Messages wait for as long as their validator makes progress.
 */
final class ValidationQueue {
    /** The time without any verdict after which a topic's waiting messages are dropped. */
    private static final long STALLED_NS = 30 * SECOND;

    record PendingMessage(TopicState topic, GossipMessage message, GossipPeer via, SeenMessages.Entry entry) {}

    private static final class Backlog {
        int messages;
        long bytes;
        /** The time of the last verdict, or at which the first message began to wait. */
        long progressNs;
    }

    private final GossipConfig.Limits limits;
    private final Map<Bytes, PendingMessage> waiting = new LinkedHashMap<>();
    private final Map<String, Backlog> byTopic = new HashMap<>();

    ValidationQueue(GossipConfig.Limits limits) {
        this.limits = limits;
    }

    /** Adds a message, or returns false if its topic's queue is full. */
    boolean offer(Bytes id, PendingMessage pending, long nowNs) {
        Backlog backlog = byTopic.computeIfAbsent(pending.topic.name, name -> new Backlog());
        int bytes = pending.message.encoded().length();
        if (backlog.messages == 0) {
            backlog.progressNs = nowNs;
        } else if (backlog.messages >= limits.validatingMax() || backlog.bytes + bytes > bytesMaxOfTopic()) {
            return false;
        }
        backlog.messages++;
        backlog.bytes += bytes;
        waiting.put(id, pending);
        return true;
    }

    /** Up to two topics have the full limit, and more than that share it. */
    private long bytesMaxOfTopic() {
        return Math.min(limits.cacheBytesMax(), 2 * limits.cacheBytesMax() / byTopic.size());
    }

    /** Returns the state of a waiting message, which may have left the seen cache meanwhile. */
    SeenMessages.@Nullable Entry entryOf(Bytes id) {
        PendingMessage pending = waiting.isEmpty() ? null : waiting.get(id);
        return pending == null ? null : pending.entry;
    }

    /** Removes a message that has a verdict, or returns null if it no longer waits. */
    @Nullable
    PendingMessage remove(Bytes id, long nowNs) {
        PendingMessage pending = waiting.remove(id);
        if (pending != null) {
            byTopic.computeIfPresent(pending.topic.name, (name, backlog) -> {
                backlog.bytes -= pending.message.encoded().length();
                backlog.progressNs = nowNs;
                return --backlog.messages == 0 ? null : backlog;
            });
        }
        return pending;
    }

    /** Removes and returns the messages of the topics whose validators have stalled. */
    Map<Bytes, PendingMessage> takeStalled(long nowNs) {
        if (!byTopic.values().removeIf(backlog -> nowNs - backlog.progressNs >= STALLED_NS)) {
            return Map.of();
        }
        Map<Bytes, PendingMessage> stalled = new LinkedHashMap<>(waiting);
        stalled.values().removeIf(pending -> byTopic.containsKey(pending.topic.name));
        stalled.keySet().forEach(waiting::remove);
        return stalled;
    }
}
