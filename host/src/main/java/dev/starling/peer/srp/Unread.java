package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.Shelf;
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
 * Which kept messages no handler has had yet, so that a later life delivers them (docs/protocol/srp.md §14). What is written down are those
 * that were read: a crash then makes one come twice, and loses none. Any thread.
 */
final class Unread {
    static final String SHELF = "srp-read";

    /** The shelf's whole piece, from the first life on that takes notes. */
    private static final Bytes BEGUN = Bytes.utf8("1");

    /** Whether each stored message is read. */
    private final Map<Bytes, Boolean> stored = new HashMap<>(0);
    /** Left by earlier lives, and not opened yet. */
    private final Set<Bytes> left = new HashSet<>(0);
    /** Those of them that are, for subscriptions that are made after that; the oldest first. */
    private final Map<Bytes, Message> opened = new LinkedHashMap<>(0);
    /** Null where nothing is kept. */
    private @Nullable Shelf shelf;

    /** Returns the ids that earlier lives have left unread, of these packets. */
    synchronized Set<Bytes> open(Shelf kept, List<SrpPacket> restored) {
        shelf = kept;
        restored.stream().filter(packet -> packet.index() <= 0).forEach(packet -> left.add(packet.packetId()));
        left.forEach(id -> stored.put(id, false));
        for (Bytes id : kept.records()) {
            if (left.remove(id)) {
                stored.put(id, true);
            } else {
                kept.remove(id);
            }
        }
        if (kept.whole().isEmpty()) {
            left.forEach(this::isRead);
            left.clear();
            kept.whole(BEGUN);
        }
        return Set.copyOf(left);
    }

    synchronized void onEvent(SrpEvent event) {
        if (shelf == null) {
            return;
        }
        if (event instanceof SrpEvent.Stored(SrpPacket packet, var from) && packet.index() <= 0) {
            stored.putIfAbsent(packet.packetId(), false);
            if (from == null) {
                // Own messages are not delivered.
                isRead(packet.packetId());
            }
        } else if (event instanceof SrpEvent.Removed removed) {
            for (Bytes id : removed.packetIds()) {
                left.remove(id);
                opened.remove(id);
                if (Boolean.TRUE.equals(stored.remove(id))) {
                    shelf.remove(id);
                }
            }
        }
    }

    /** Whether a message that is being delivered is one that an earlier life has left. */
    synchronized boolean wasLeft(Message message) {
        boolean earlier = left.remove(message.packetId());
        if (earlier) {
            opened.put(message.packetId(), message);
        }
        return earlier;
    }

    /** Some of the earlier lives' messages that have been opened and still wait. */
    synchronized List<Message> waiting(Predicate<Message> wanted) {
        return opened.values().stream().filter(wanted).toList();
    }

    /** The same handler; a message from which it has returned is read. */
    Consumer<Message> reading(Consumer<Message> handler) {
        return message -> {
            handler.accept(message);
            isRead(message.packetId());
        };
    }

    private synchronized void isRead(Bytes id) {
        if (shelf != null && stored.replace(id, false, true)) {
            opened.remove(id);
            shelf.add(id);
        }
    }
}
