package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.Shelf;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpPacket;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Which kept messages no handler has had yet, so that a later life delivers them (docs/protocol/srp.md §14). Any thread. */
final class Unread {
    static final String SHELF = "srp-unread";

    private final Set<Bytes> ids = new HashSet<>(0);
    /** Those of earlier lives; with their messages once these are opened, for subscriptions that are made after that. */
    private final Map<Bytes, @Nullable Message> earlier = new LinkedHashMap<>(0);
    /** Null where nothing is kept. */
    private @Nullable Shelf shelf;

    /** Returns the ids that earlier lives have left unread, of these packets. */
    synchronized Set<Bytes> open(Shelf kept, List<SrpPacket> restored) {
        shelf = kept;
        Set<Bytes> there = new HashSet<>();
        restored.forEach(packet -> there.add(packet.packetId()));
        for (Bytes id : kept.records()) {
            if (there.contains(id)) {
                ids.add(id);
                earlier.put(id, null);
            } else {
                kept.remove(id);
            }
        }
        return Set.copyOf(ids);
    }

    synchronized void onEvent(SrpEvent event) {
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from)) {
            if (shelf != null && from != null && packet.index() <= 0 && ids.add(packet.packetId())) {
                shelf.add(packet.packetId());
            }
        } else if (event instanceof SrpEvent.Removed removed) {
            removed.packetIds().forEach(this::forget);
        }
    }

    synchronized void opened(Message message) {
        if (earlier.containsKey(message.packetId())) {
            // To the end: they are opened in the order in which they came.
            earlier.remove(message.packetId());
            earlier.put(message.packetId(), message);
        }
    }

    /** Some of the earlier lives' messages that have been opened and still wait. */
    synchronized List<Message> waiting(Predicate<Message> wanted) {
        return earlier.values().stream()
                .filter(message -> message != null && wanted.test(message))
                .toList();
    }

    /** The same handler; a message from which it has returned is read. */
    Consumer<Message> reading(Consumer<Message> handler) {
        return message -> {
            handler.accept(message);
            forget(message.packetId());
        };
    }

    private synchronized void forget(Bytes id) {
        if (shelf != null && ids.remove(id)) {
            earlier.remove(id);
            shelf.remove(id);
        }
    }
}
