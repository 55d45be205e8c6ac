package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Shelf;
import dev.starling.peer.journal.Journal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The shelves of a peer's documents. Those that only browsers have opened are guests: they stand in a list, which outlasts the peer, and
 * take so much room together and no more. Safe to use from any thread.
 */
final class Shelves {
    /** A guest that nobody has opened for so long makes way where there is no room. */
    static final Duration FORSAKEN = Duration.ofDays(30);

    private static final String LIST = "rooms";
    private static final String PREFIX = "doc-";
    private static final int NAME_CHARS = 32;
    private static final int ENTRY_BYTES = NAME_CHARS + 2 * Long.BYTES;
    private static final int GUESTS_MAX = Shelf.WHOLE_BYTES_MAX / ENTRY_BYTES;
    /** Room is given in such steps, so that the list is seldom written. */
    private static final long STEP_BYTES = 128 << 10;
    /** A folder, the ends of its files, and the heads of records. */
    private static final long BESIDE_BYTES = 64 << 10;

    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private record Guest(long bytes, long visitedMs) {}

    /** A shelf that is in use. */
    private static final class Use {
        /** What all guests may take; empty for a document of the peer's own. */
        OptionalLong bytesMax = OptionalLong.empty();

        @Nullable
        Journal journal;
    }

    private final PeerStore store;
    private final LongSupplier epochMs;
    private final Runnable forsaken;
    private final Map<String, Use> used = new HashMap<>();
    private final Map<String, Guest> guests = new TreeMap<>();
    private final Shelf list;
    private long guestBytes;

    /** @param forsaken told of each guest that has made way */
    Shelves(PeerStore store, LongSupplier epochMs, Runnable forsaken) {
        this.store = store;
        this.epochMs = epochMs;
        this.forsaken = forsaken;
        // Before any guest's, and so written before it.
        list = store.shelf(LIST);
        ByteBuffer in = ByteBuffer.wrap(list.whole().shared());
        while (in.remaining() >= ENTRY_BYTES) {
            byte[] name = new byte[NAME_CHARS];
            in.get(name);
            Guest guest = new Guest(in.getLong(), in.getLong());
            guests.put(Bytes.wrap(name).text(), guest);
            guestBytes += guest.bytes;
        }
    }

    static String nameOf(Room room) {
        return PREFIX + room.id().hex().substring(0, NAME_CHARS - PREFIX.length());
    }

    /**
     * The journal of a shelf, for one user until it is closed. May wait for the disk.
     *
     * @param bytesMax what all guests may take, where it is opened for a browser
     */
    Journal open(String name, OptionalLong bytesMax) {
        Use use = new Use();
        synchronized (this) {
            used.put(name, use);
        }
        Journal journal = journal(name);
        boolean empty = journal.isEmpty();
        synchronized (this) {
            use.journal = journal;
            if (bytesMax.isEmpty()) {
                adopt(name);
            } else if (empty || guests.containsKey(name)) {
                use.bytesMax = bytesMax;
                visited(name);
            }
        }
        return journal;
    }

    private Journal journal(String name) {
        Shelf shelf = store.shelf(name);
        return shelf instanceof Journal.Source ? new ShelfJournal(shelf) : new OverflowJournal(store, name);
    }

    /** The peer's own program has opened it: it is a guest no longer. */
    synchronized void adopt(String name) {
        Use use = used.get(name);
        if (use != null) {
            use.bytesMax = OptionalLong.empty();
        }
        Guest guest = guests.remove(name);
        if (guest != null) {
            guestBytes -= guest.bytes;
            write();
        }
    }

    /** Whether an open shelf may have so much; where it may, that counts from now on. */
    synchronized boolean takes(String name, long contentBytes) {
        Use use = used.get(name);
        if (use == null || use.bytesMax.isEmpty()) {
            return use != null;
        }
        long bytes = Math.ceilDiv(contentBytes + BESIDE_BYTES, STEP_BYTES) * STEP_BYTES;
        Guest before = guests.get(name);
        long more = bytes - (before == null ? 0 : before.bytes);
        if (more == 0) {
            return true;
        }
        if ((before == null && guests.size() >= GUESTS_MAX) || (more > 0 && !makeWay(more, use.bytesMax.getAsLong()))) {
            return false;
        }
        guests.put(name, new Guest(bytes, epochMs.getAsLong()));
        guestBytes += more;
        write();
        return true;
    }

    /** Nobody goes unless that makes room enough. */
    private boolean makeWay(long more, long bytesMax) {
        if (guestBytes + more <= bytesMax) {
            return true;
        }
        long latestMs = epochMs.getAsLong() - FORSAKEN.toMillis();
        List<Map.Entry<String, Guest>> old = guests.entrySet().stream()
                .filter(guest -> guest.getValue().visitedMs < latestMs && !used.containsKey(guest.getKey()))
                .map(guest -> Map.entry(guest.getKey(), guest.getValue()))
                .sorted(Comparator.comparingLong(guest -> guest.getValue().visitedMs))
                .toList();
        if (guestBytes
                        + more
                        - old.stream()
                                .mapToLong(guest -> guest.getValue().bytes)
                                .sum()
                > bytesMax) {
            return false;
        }
        for (int i = 0; guestBytes + more > bytesMax; i++) {
            String name = old.get(i).getKey();
            journal(name).replace(Bytes.EMPTY);
            store.putAway(name);
            guests.remove(name);
            guestBytes -= old.get(i).getValue().bytes;
            forsaken.run();
        }
        return true;
    }

    private void visited(String name) {
        Guest guest = guests.get(name);
        long nowMs = epochMs.getAsLong();
        if (guest != null && nowMs - guest.visitedMs > DAY_MS) {
            guests.put(name, new Guest(guest.bytes, nowMs));
            write();
        }
    }

    synchronized void close(String name) {
        Use use = used.remove(name);
        if (use != null && use.journal instanceof OverflowJournal overflow) {
            overflow.close();
        }
        visited(name);
        store.putAway(name);
    }

    private void write() {
        ByteBuffer out = ByteBuffer.allocate(guests.size() * ENTRY_BYTES);
        guests.forEach((name, guest) ->
                out.put(Bytes.utf8(name).shared()).putLong(guest.bytes).putLong(guest.visitedMs));
        list.whole(Bytes.wrap(out.array()));
    }
}
