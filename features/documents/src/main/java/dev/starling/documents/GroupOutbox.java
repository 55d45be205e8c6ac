package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Updates;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Publication;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The local updates of a document that no other peer of a group is known to hold. They are published in batches, and again before
 * those expire or after a restart, because every later edit depends on them. This class is thread-safe.
 */
final class GroupOutbox {
    private static final String PREFIX = "out";
    private static final int BATCH_BYTES_MAX = 512 << 10;
    private static final long BYTES_MAX = 8 << 20;
    /** An estimate of what a queued update needs beside its content. */
    private static final int ENTRY_BYTES = 64;

    /** Half of a message's default lifetime, of which each copy may lose a quarter. */
    private static final long RENEWAL_MS = 6 * 3_600_000;
    /** The time after which a newer batch is watched in the place of one that has found no holder. */
    private static final long WATCH_MS = 60_000;
    /** The delay and the interval of writes to the store. A connected peer has its confirmation sooner. */
    private static final long SAVE_MS = 3_000;

    /** An empty outbox is like one that never existed, so a deletion looks at this many in any case. */
    private static final int USUAL_GROUPS_MAX = 16;

    private record Queued(byte[] update, Runnable published) {}

    private record Batch(byte[] update, Publication publication, long publishedMs) {}

    private final ProtocolHost host;
    private final String shelfName;
    private final @Nullable ProtocolStore shelf;
    private final Function<byte[], Publication> publish;
    private final ProblemReporter problems;

    private final Deque<Queued> queued = new ArrayDeque<>(0);
    private final Deque<Batch> unconfirmed = new ArrayDeque<>(0);
    private long bytes;
    /** The batch whose holders are requested. A holder also fetches the earlier ones from this peer's cache. */
    private @Nullable Batch watched;

    private long watchedFromMs;
    private long savedMs;
    private boolean unsaved;

    /**
     * Loads the updates that an earlier run has left. It may block on the disk.
     *
     * @param index the number of groups through which the document is already replicated
     */
    GroupOutbox(
            ProtocolHost host,
            DocumentKeys keys,
            int index,
            Function<byte[], Publication> publish,
            ProblemReporter problems) {
        this.host = host;
        this.publish = publish;
        this.problems = problems;
        shelfName = shelfName(DocumentJournals.nameOf(keys), index);
        shelf = host.store().map(store -> store.protocolStore(shelfName)).orElse(null);
        ByteReader in =
                new ByteReader(shelf == null ? new byte[0] : shelf.readBlob().backingArray());
        while (in.hasMore()) {
            add(in.block(), () -> {});
        }
    }

    private static String shelfName(String documentShelf, int index) {
        String start = PREFIX + index;
        return start + documentShelf.substring(start.length());
    }

    /** Deletes the stored updates of a document that is not open. */
    static void delete(PeerStore store, String documentShelf) {
        boolean found = true;
        for (int index = 0; found || index < USUAL_GROUPS_MAX; index++) {
            String name = shelfName(documentShelf, index);
            ProtocolStore stored = store.protocolStore(name);
            found = !stored.readBlob().isEmpty();
            if (found) {
                stored.writeBlob(Bytes.EMPTY);
            }
            store.releaseProtocolStore(name);
        }
    }

    /** Queues an update, and returns whether it starts a batch. {@code published} runs once the group has taken it. */
    synchronized boolean add(byte[] update, Runnable published) {
        queued.add(new Queued(update, published));
        bytes += ENTRY_BYTES + update.length;
        unsaved = true;
        while (bytes > BYTES_MAX && !unconfirmed.isEmpty()) {
            bytes -= ENTRY_BYTES + unconfirmed.removeFirst().update.length;
        }
        while (bytes > BYTES_MAX && queued.size() > 1) {
            bytes -= ENTRY_BYTES + queued.removeFirst().update.length;
            problems.report(ProblemReporter.Kind.GROUP_BEHIND);
        }
        return queued.size() == 1;
    }

    /** Publishes the queued updates, as far as the group takes them now. */
    void flush() {
        for (List<Queued> all = takeBatch(); !all.isEmpty(); all = takeBatch()) {
            byte[] merged = Updates.merge(all.stream().map(Queued::update).toList());
            try {
                onPublished(new Batch(
                        merged, publish.apply(merged), host.eventLoop().epochMs()));
                all.forEach(each -> each.published.run());
            } catch (PeerException refused) {
                if (refused.code() != PeerException.Code.TOO_LARGE) {
                    putBack(all);
                    return;
                }
                problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
            }
        }
    }

    private synchronized List<Queued> takeBatch() {
        List<Queued> batch = new ArrayList<>();
        long size = 0;
        while (!queued.isEmpty() && (batch.isEmpty() || size + queued.getFirst().update.length <= BATCH_BYTES_MAX)) {
            batch.add(queued.removeFirst());
            size += batch.getLast().update.length;
        }
        bytes -= size + (long) ENTRY_BYTES * batch.size();
        return batch;
    }

    private synchronized void putBack(List<Queued> batch) {
        for (Queued each : batch.reversed()) {
            queued.addFirst(each);
            bytes += ENTRY_BYTES + each.update.length;
        }
    }

    private synchronized void onPublished(Batch batch) {
        unconfirmed.add(batch);
        bytes += ENTRY_BYTES + batch.update.length;
    }

    /** Runs every second. */
    void tick() {
        maintain(host.eventLoop().epochMs());
        flush();
    }

    private synchronized void maintain(long nowMs) {
        if (!unconfirmed.isEmpty() && Math.abs(nowMs - unconfirmed.getFirst().publishedMs) >= RENEWAL_MS) {
            while (!unconfirmed.isEmpty()) {
                queued.addFirst(new Queued(unconfirmed.removeLast().update, () -> {}));
            }
            watched = null;
        }
        if (watched != null && watched.publication.holders() > 0) {
            while (unconfirmed.contains(watched)) {
                bytes -= ENTRY_BYTES + unconfirmed.removeFirst().update.length;
            }
            watched = null;
            unsaved = true;
            if (shelf == null || shelf.readBlob().isEmpty()) {
                savedMs = nowMs;
            }
        }
        if (!unconfirmed.isEmpty() && (watched == null || nowMs - watchedFromMs >= WATCH_MS)) {
            watched = unconfirmed.getLast();
            watchedFromMs = nowMs;
            // The first call requests the confirmations.
            watched.publication.holders();
        }
        if (!unsaved) {
            savedMs = nowMs;
        } else if (Math.abs(nowMs - savedMs) >= SAVE_MS) {
            savedMs = nowMs;
            save();
        }
    }

    /** Writes the changes at once, so that the store's next flush covers them. */
    synchronized void saveNow() {
        if (unsaved) {
            save();
        }
    }

    private void save() {
        unsaved = false;
        if (shelf != null
                && bytes <= BYTES_MAX
                && (bytes > 0 || !shelf.readBlob().isEmpty())) {
            ByteWriter out = new ByteWriter();
            unconfirmed.forEach(batch -> out.block(batch.update));
            queued.forEach(each -> out.block(each.update));
            shelf.writeBlob(Bytes.wrap(out.toBytes()));
        }
    }

    /** Publishes the last batch, and stores what is unconfirmed. */
    void close() {
        flush();
        synchronized (this) {
            save();
            queued.clear();
            unconfirmed.clear();
            bytes = 0;
        }
        host.store().ifPresent(store -> store.releaseProtocolStore(shelfName));
    }
}
