package dev.starling.documents;

import static dev.starling.internal.core.util.Millis.DAY_MS;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.spi.InternalStore;
import dev.starling.internal.host.store.Journal;
import dev.starling.peer.PeerStore;
import dev.starling.peer.ProtocolStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the journals of a peer's documents. Documents that only browsers have opened are guests: a persistent list
 * records them, and they share a storage quota. This class is thread-safe.
 */
final class DocumentJournals {
    /** A guest that was not opened for this long may be removed when the quota is used up. */
    static final Duration GUEST_EXPIRY = Duration.ofDays(30);

    private static final String LIST = "rooms";
    private static final String PREFIX = "doc-";
    private static final int NAME_CHARS = 32;
    private static final int ENTRY_BYTES = NAME_CHARS + 2 * Long.BYTES;
    private static final int GUESTS_MAX = ProtocolStore.BLOB_BYTES_MAX / ENTRY_BYTES;
    /** Quota is allocated in steps of this size, so that the list is rarely written. */
    private static final long STEP_BYTES = 128 << 10;
    /** An estimate of the overhead per document: a folder, partly used blocks and record headers. */
    private static final long OVERHEAD_BYTES = 64 << 10;

    private record Guest(long bytes, long visitedMs) {}

    /** The state of an open document. */
    private static final class Use {
        /** The quota of all guests, or empty for a document of the local application. */
        OptionalLong bytesMax = OptionalLong.empty();

        /** The quota that applies if the document turns out to be a guest when the list is read late. */
        OptionalLong requestedBytesMax = OptionalLong.empty();
    }

    private final PeerStore store;
    private final LongSupplier epochMs;
    private final Runnable onEvicted;
    private final Map<String, Use> used = new HashMap<>();
    private final Map<String, Guest> guests = new TreeMap<>();
    private final InternalProtocolStore list;
    private long guestBytes;
    /** The documents that the local application has opened while the stored list was unread; otherwise null. */
    private @Nullable Set<String> adopted;

    /**
     * Loads the list of guests.
     *
     * @param executor merges a list that the store has read late
     * @param onEvicted called for each guest that is removed
     */
    DocumentJournals(PeerStore store, LongSupplier epochMs, Executor executor, Runnable onEvicted) {
        this.store = store;
        this.epochMs = epochMs;
        this.onEvicted = onEvicted;
        // This protocol store is opened before any guest's, so the peer's store also writes it first.
        list = InternalStore.of(store).protocolStore(LIST);
        load(list.readBlob());
        if (list.isIncomplete()) {
            adopted = new HashSet<>();
        }
        list.onLateBlob((stored, merged) -> executor.execute(() -> {
            merge(stored);
            merged.run();
        }));
    }

    private synchronized void merge(Bytes stored) {
        load(stored);
        adopted = null;
        used.forEach((name, use) -> {
            if (guests.containsKey(name)) {
                use.bytesMax = use.requestedBytesMax;
            }
        });
        write();
    }

    private void load(Bytes stored) {
        ByteBuffer in = ByteBuffer.wrap(stored.backingArray());
        while (in.remaining() >= ENTRY_BYTES && guests.size() < GUESTS_MAX) {
            byte[] name = new byte[NAME_CHARS];
            in.get(name);
            Guest guest = new Guest(in.getLong(), in.getLong());
            String key = Bytes.wrap(name).text();
            if ((adopted == null || !adopted.contains(key)) && guests.putIfAbsent(key, guest) == null) {
                guestBytes += guest.bytes;
            }
        }
    }

    static String nameOf(DocumentKeys keys) {
        return PREFIX + keys.id().hex().substring(0, NAME_CHARS - PREFIX.length());
    }

    /**
     * Opens a document's journal for exclusive use until {@link #close}. It may block on the disk.
     *
     * @param bytesMax the quota of all guests, if a browser opens the document
     */
    Journal open(String name, OptionalLong bytesMax) {
        Use use = new Use();
        synchronized (this) {
            used.put(name, use);
        }
        Journal journal = journal(store, name);
        boolean empty = journal.isEmpty();
        synchronized (this) {
            use.requestedBytesMax = bytesMax;
            if (bytesMax.isEmpty()) {
                adopt(name);
            } else if (empty || guests.containsKey(name)) {
                use.bytesMax = bytesMax;
                visited(name);
            }
        }
        return journal;
    }

    /** Opens the journal of a protocol store. It may block on the disk. */
    static Journal journal(PeerStore store, String name) {
        return new MigratingJournal(InternalStore.of(store).protocolStore(name));
    }

    /** Removes a document from the guests, because the local application has opened it. */
    synchronized void adopt(String name) {
        Use use = used.get(name);
        if (use != null) {
            use.bytesMax = OptionalLong.empty();
        }
        if (adopted != null) {
            adopted.add(name);
        }
        Guest guest = guests.remove(name);
        if (guest != null) {
            guestBytes -= guest.bytes;
            write();
        }
    }

    /** Reserves quota so that an open document can hold {@code contentBytes}, and returns whether that succeeded. */
    synchronized boolean reserve(String name, long contentBytes) {
        Use use = used.get(name);
        if (use == null || use.bytesMax.isEmpty()) {
            return use != null;
        }
        long bytes = Math.ceilDiv(contentBytes + OVERHEAD_BYTES, STEP_BYTES) * STEP_BYTES;
        Guest before = guests.get(name);
        long more = bytes - (before == null ? 0 : before.bytes);
        if (more == 0) {
            return true;
        }
        if ((before == null && guests.size() >= GUESTS_MAX)
                || (more > 0 && !evictExpired(more, use.bytesMax.getAsLong()))) {
            return false;
        }
        guests.put(name, new Guest(bytes, epochMs.getAsLong()));
        guestBytes += more;
        write();
        return true;
    }

    /** Removes expired guests, but only if that frees enough space. */
    private boolean evictExpired(long more, long bytesMax) {
        if (guestBytes + more <= bytesMax) {
            return true;
        }
        long latestMs = epochMs.getAsLong() - GUEST_EXPIRY.toMillis();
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
            journal(store, name).replace(Bytes.EMPTY);
            store.releaseProtocolStore(name);
            guests.remove(name);
            guestBytes -= old.get(i).getValue().bytes;
            onEvicted.run();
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
        used.remove(name);
        visited(name);
        store.releaseProtocolStore(name);
    }

    /** Deletes a document that is not open, and returns whether anything was stored. It may block on the disk. */
    boolean delete(String name) {
        Journal journal = open(name, OptionalLong.empty());
        boolean stored = !journal.isEmpty();
        journal.replace(Bytes.EMPTY);
        close(name);
        GroupOutbox.delete(store, name);
        return stored;
    }

    private void write() {
        ByteBuffer out = ByteBuffer.allocate(guests.size() * ENTRY_BYTES);
        guests.forEach((name, guest) ->
                out.put(Bytes.utf8(name).backingArray()).putLong(guest.bytes).putLong(guest.visitedMs));
        list.writeBlob(Bytes.wrap(out.array()));
    }
}
