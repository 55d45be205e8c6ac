package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.journal.PartialLoad;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpPacket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which stored messages a handler has processed, so that the others are delivered after a restart
 * (docs/protocol/srp.md §14). It persists the ids of processed messages, so a crash can cause a duplicate but never a
 * loss. This class is thread-safe.
 */
final class DeliveryLog {
    static final String STORE_NAME = "srp-read";

    /** The marker blob, which is present from the first run that has recorded deliveries. */
    private static final Bytes INITIALIZED = Bytes.utf8("1");

    /** Whether each stored message has been processed. */
    private final Map<Bytes, Boolean> stored = new HashMap<>(0);
    /** The unread messages from earlier runs that have not been decrypted yet. */
    private final Set<Bytes> carriedOver = new HashSet<>(0);
    /** The unread messages from earlier runs that have been decrypted, oldest first, for later subscriptions. */
    private final Map<Bytes, Message> decrypted = new LinkedHashMap<>(0);
    /** Null if the peer has no store. */
    private @Nullable ProtocolStore shelf;

    /** The ids of processed messages whose packets the store has yet to load. */
    private final Set<Bytes> awaited = new HashSet<>(0);

    /**
     * Loads the log and returns the ids of those restored packets that earlier runs left unread.
     *
     * @param complete false if further packets may follow through {@link #addRestored}
     */
    synchronized Set<Bytes> open(ProtocolStore store, List<SrpPacket> restored, boolean complete) {
        shelf = store;
        restored.stream().filter(packet -> packet.index() <= 0).forEach(packet -> carriedOver.add(packet.packetId()));
        carriedOver.forEach(id -> stored.put(id, false));
        for (Bytes id : store.records()) {
            if (carriedOver.remove(id)) {
                stored.put(id, true);
            } else if (complete) {
                store.remove(id);
            } else {
                awaited.add(id);
            }
        }
        if (store.readBlob().isEmpty() && !(store instanceof PartialLoad.OfRecords load && load.isIncomplete())) {
            carriedOver.forEach(this::markRead);
            carriedOver.clear();
            store.writeBlob(INITIALIZED);
        }
        return Set.copyOf(carriedOver);
    }

    /** Adds packets that the store has read after the start, and returns the ids of those that earlier runs left unread. */
    synchronized Set<Bytes> addRestored(List<SrpPacket> restored) {
        Set<Bytes> added = new HashSet<>();
        for (SrpPacket packet : restored) {
            boolean read = awaited.contains(packet.packetId());
            if (packet.index() <= 0 && stored.putIfAbsent(packet.packetId(), read) == null && !read) {
                added.add(packet.packetId());
            }
        }
        // The next start removes the marks of packets that no longer exist.
        awaited.clear();
        carriedOver.addAll(added);
        return added;
    }

    synchronized void onEvent(SrpEvent event) {
        if (shelf == null) {
            return;
        }
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from) && packet.index() <= 0) {
            stored.putIfAbsent(packet.packetId(), false);
            if (from == null) {
                // This peer's own messages are not delivered.
                markRead(packet.packetId());
            }
        } else if (event instanceof SrpEvent.Removed removed) {
            for (Bytes id : removed.packetIds()) {
                carriedOver.remove(id);
                decrypted.remove(id);
                if (Boolean.TRUE.equals(stored.remove(id))) {
                    shelf.remove(id);
                }
            }
        }
    }

    /** Returns whether a message that is being delivered is an unread one from an earlier run. */
    synchronized boolean isCarriedOver(Message message) {
        boolean earlier = carriedOver.remove(message.packetId());
        if (earlier) {
            decrypted.put(message.packetId(), message);
        }
        return earlier;
    }

    /** Returns the decrypted, still unread messages from earlier runs that match the filter. */
    synchronized List<Message> waiting(Predicate<Message> wanted) {
        return decrypted.values().stream().filter(wanted).toList();
    }

    /** Wraps a handler so that each message is marked as read when the handler returns. */
    Consumer<Message> markingRead(Consumer<Message> handler) {
        return message -> {
            handler.accept(message);
            markRead(message.packetId());
        };
    }

    private synchronized void markRead(Bytes id) {
        if (shelf != null && stored.replace(id, false, true)) {
            decrypted.remove(id);
            shelf.add(id);
        }
    }
}
