package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.peer.ProtocolStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which stored messages a handler has processed, so that the others are delivered after a restart
 * (docs/protocol/srp.md §14). It persists the ids of processed messages, so a crash can cause a duplicate but never a
 * loss. A mark outlives the local copy of its message, because neighbours may hold theirs for longer. This class is
 * thread-safe.
 */
final class DeliveryLog {
    static final String STORE_NAME = "srp-read";

    /** The marker blob, which is present from the first run that has recorded deliveries. */
    private static final Bytes INITIALIZED = Bytes.utf8("1");

    /** The limit for the marks of messages that are no longer stored, which is about what a cache holds. */
    private static final int DEPARTED_MAX = 32_768;

    /** Whether each stored message has been processed. */
    private final Map<Bytes, Boolean> stored = new HashMap<>(0);
    /** The processed messages that are not stored, oldest first. */
    private final SequencedSet<Bytes> departed = new LinkedHashSet<>(0);
    /** Null if the peer has no store. */
    private @Nullable ProtocolStore protocolStore;

    /** Loads the log and returns the ids of those restored packets that earlier runs left unread. */
    synchronized Set<Bytes> open(ProtocolStore store, List<SrpPacket> restored) {
        protocolStore = store;
        departed.addAll(store.records());
        Set<Bytes> unread = addRestored(restored);
        if (store.readBlob().isEmpty() && !InternalProtocolStore.of(store).isIncomplete()) {
            unread.forEach(this::markRead);
            store.writeBlob(INITIALIZED);
            return Set.of();
        }
        return unread;
    }

    /** Adds packets that the store has read, and returns the ids of those that earlier runs left unread. */
    synchronized Set<Bytes> addRestored(List<SrpPacket> restored) {
        Set<Bytes> unread = new LinkedHashSet<>();
        for (SrpPacket packet : restored) {
            if (packet.index() <= 0 && add(packet.packetId())) {
                unread.add(packet.packetId());
            }
        }
        return unread;
    }

    /** Returns whether the message is new and unread. */
    private boolean add(Bytes id) {
        boolean read = departed.remove(id);
        return stored.putIfAbsent(id, read) == null && !read;
    }

    /** Returns the ids of the processed messages that are not stored. */
    synchronized List<Bytes> departed() {
        return List.copyOf(departed);
    }

    /**
     * Follows the cache.
     *
     * @param circulates tests whether other peers may still hold a removed packet
     */
    synchronized void onEvent(SrpEvent event, Predicate<Bytes> circulates) {
        if (protocolStore == null) {
            return;
        }
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from) && packet.index() <= 0) {
            add(packet.packetId());
            if (from == null) {
                // This peer's own messages are not delivered.
                markRead(packet.packetId());
            }
        } else if (event instanceof SrpEvent.Removed removed) {
            while (!departed.isEmpty() && (departed.size() > DEPARTED_MAX || !circulates.test(departed.getFirst()))) {
                protocolStore.remove(departed.removeFirst());
            }
            for (Bytes id : removed.packetIds()) {
                if (Boolean.TRUE.equals(stored.remove(id))) {
                    departed.add(id);
                }
            }
        }
    }

    synchronized boolean isRead(Bytes id) {
        return stored.getOrDefault(id, false) || departed.contains(id);
    }

    synchronized void markRead(Bytes id) {
        if (protocolStore != null && (stored.containsKey(id) ? stored.replace(id, false, true) : departed.add(id))) {
            protocolStore.add(id);
        }
    }
}
