package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.host.spi.InternalPublication;
import dev.starling.internal.host.store.Journal;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Publication;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The local updates of a document that no other peer of a group is known to hold. They are published in batches, and again before
 * those expire or after a restart, because every later edit depends on them. This class is thread-safe.
 *
 * <p>No update is dropped. Whenever a long backlog has grown by half, the document's present content replaces it if that is at most half
 * as large. The store gets each update once, and is rewritten when half of it is obsolete, so the cost is linear in the edits.
 */
final class GroupOutbox {
    private static final String PREFIX = "out";
    private static final int BATCH_BYTES_MAX = 512 << 10;
    /** Half of a group's cache, from which a holder fetches the batches. Further updates wait for a confirmation. */
    private static final long WINDOW_BYTES = 8 << 20;
    /** An estimate of what a queued update needs beside its content. */
    private static final long ENTRY_BYTES = 64;

    /** Half of a message's default lifetime, of which each copy may lose a quarter. */
    private static final long RENEWAL_MS = 6 * 3_600_000;
    /** The time after which a newer batch is watched in the place of one that has found no holder. */
    private static final long WATCH_MS = 60_000;
    /** The delay and the interval of writes to the store. A connected peer has its confirmation sooner. */
    private static final long SAVE_MS = 3_000;

    /** An empty outbox is like one that never existed, so a deletion looks at this many in any case. */
    private static final int USUAL_GROUPS_MAX = 16;

    /** An update, with the {@link EditBacklog}'s numbers of the edits that it completes, or 0. */
    private record Queued(byte[] update, long firstEdit, long lastEdit) {
        Queued(byte[] update) {
            this(update, 0, 0);
        }
    }

    private record Batch(byte[] update, Publication publication, long publishedMs) {}

    private final TopicDocument document;
    private final ProtocolHost host;
    private final String storeName;
    private final @Nullable Journal journal;
    private final Function<byte[], Publication> publish;
    private final ProblemReporter problems;

    private final Deque<Queued> queued = new ArrayDeque<>(0);
    private final Deque<Batch> unconfirmed = new ArrayDeque<>(0);
    private long bytes;
    private long unconfirmedBytes;
    private long nextCheckBytes = WINDOW_BYTES;
    /** The batch whose holders are requested. A holder also fetches the earlier ones from this peer's cache. */
    private @Nullable Batch watched;

    private long watchedFromMs;
    private long savedMs;
    /** The updates that the journal lacks. */
    private final List<byte[]> unsaved = new ArrayList<>(0);
    /** The size of the updates in the journal and in {@link #unsaved}, including the confirmed ones. */
    private long journalBytes;

    private boolean journalIsEmpty = true;
    /** Whether the next write replaces the journal, in which case {@link #unsaved} stays empty. */
    private boolean obsolete;

    private boolean closed;

    /**
     * Loads the updates that an earlier run has left. It may block on the disk.
     *
     * @param index the number of groups through which the document is already replicated
     */
    GroupOutbox(
            TopicDocument document,
            ProtocolHost host,
            DocumentKeys keys,
            int index,
            Function<byte[], Publication> publish,
            ProblemReporter problems) {
        this.document = document;
        this.host = host;
        this.publish = publish;
        this.problems = problems;
        storeName = storeName(DocumentJournals.nameOf(keys), index);
        journal = host.store()
                .map(store -> DocumentJournals.journal(store, storeName))
                .orElse(null);
        if (journal != null) {
            journal.read(new Loader());
        }
        journalBytes = bytes;
        Journal opened = journal;
        if (opened != null && opened.status().unread()) {
            problems.report(ProblemReporter.Kind.UNREADABLE);
            host.spawn("outbox recovery", () -> rereadUntilLoaded(opened));
        }
    }

    /** Readers hold back every later edit until they have the ones that this peer could not read at its start. */
    private void rereadUntilLoaded(Journal unread) {
        while (unread.status().unread() && !isClosed()) {
            host.pending().await(DocumentStore.REREAD_INTERVAL);
            unread.retryRead(this::takeOver);
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void takeOver(List<Bytes> entries, Runnable merged) {
        if (!closed) {
            entries.forEach(new Loader()::onEntry);
            merged.run();
            markObsolete();
            problems.reportLoaded();
        }
    }

    private final class Loader implements Journal.Reader {
        @Override
        public void onDamage(boolean repaired) {
            obsolete = repaired;
            problems.report(repaired ? ProblemReporter.Kind.REPAIRED : ProblemReporter.Kind.DAMAGED);
        }

        @Override
        public void onEntry(Bytes entry) {
            journalIsEmpty = false;
            for (ByteReader in = new ByteReader(entry.backingArray()); in.hasMore(); ) {
                enqueue(new Queued(in.block()));
            }
        }
    }

    private static String storeName(String documentStoreName, int index) {
        String start = PREFIX + index;
        return start + documentStoreName.substring(start.length());
    }

    /** Deletes the stored updates of a document that is not open. */
    static void delete(PeerStore store, String documentStoreName) {
        boolean found = true;
        for (int index = 0; found || index < USUAL_GROUPS_MAX; index++) {
            String name = storeName(documentStoreName, index);
            Journal stored = DocumentJournals.journal(store, name);
            found = !stored.isEmpty();
            if (found) {
                stored.replace(Bytes.EMPTY);
            }
            store.releaseProtocolStore(name);
        }
    }

    private static long size(byte[] update) {
        return ENTRY_BYTES + update.length;
    }

    private void enqueue(Queued update) {
        queued.add(update);
        bytes += size(update.update);
    }

    /** Queues the update of an edit, and returns whether it starts a batch. The caller holds the document's lock. */
    synchronized boolean add(byte[] update, long edit) {
        boolean starts = queued.isEmpty();
        enqueue(new Queued(update, edit, edit));
        if (journal != null && !obsolete) {
            unsaved.add(update);
            journalBytes += size(update);
        }
        if (bytes > nextCheckBytes) {
            document.locked(open -> CRDT.condense(updates(), open, BATCH_BYTES_MAX, bytes / 2))
                    .ifPresent(this::replaceBy);
            nextCheckBytes = bytes + Math.max(WINDOW_BYTES, bytes / 2);
        }
        return starts;
    }

    /** Returns the memory in bytes that the updates need. */
    synchronized long memoryBytes() {
        return bytes;
    }

    private List<byte[]> updates() {
        return Stream.concat(
                        unconfirmed.stream().map(Batch::update), queued.stream().map(Queued::update))
                .toList();
    }

    private void replaceBy(List<byte[]> parts) {
        long first = queued.stream()
                .mapToLong(Queued::firstEdit)
                .filter(edit -> edit > 0)
                .min()
                .orElse(0);
        long last = queued.stream().mapToLong(Queued::lastEdit).max().orElse(0);
        clear();
        parts.subList(0, parts.size() - 1).forEach(part -> enqueue(new Queued(part)));
        enqueue(new Queued(parts.getLast(), first, last));
    }

    private void clear() {
        queued.clear();
        unconfirmed.clear();
        watched = null;
        bytes = 0;
        unconfirmedBytes = 0;
        markObsolete();
    }

    private void markObsolete() {
        obsolete = journal != null;
        unsaved.clear();
    }

    /** Publishes the queued updates, as far as the group takes them now. */
    void flush() {
        for (List<Queued> all = nextBatch(); !all.isEmpty(); all = nextBatch()) {
            byte[] merged = CRDT.merge(all.stream().map(Queued::update).toList());
            try {
                InternalPublication publication = InternalPublication.of(publish.apply(merged));
                publication.exempt();
                Batch batch = new Batch(merged, publication, host.eventLoop().epochMs());
                dequeue(all, Optional.of(batch));
                all.forEach(each -> document.backlog().onSent(each.firstEdit, each.lastEdit));
            } catch (PeerException refused) {
                if (refused.code() != PeerException.Code.TOO_LARGE) {
                    return;
                }
                dequeue(all, Optional.empty());
                problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
            }
        }
    }

    /** The updates stay queued while they are published, so that a write to the store includes them. */
    private synchronized List<Queued> nextBatch() {
        List<Queued> batch = new ArrayList<>();
        long size = 0;
        for (Queued next : queued) {
            size += next.update.length;
            if (unconfirmedBytes >= WINDOW_BYTES || (size > BATCH_BYTES_MAX && !batch.isEmpty())) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    @SuppressWarnings("ReferenceEquality") // Another thread may have replaced or published the entries meanwhile.
    private synchronized void dequeue(List<Queued> all, Optional<Batch> published) {
        if (queued.peekFirst() == all.getFirst()) {
            all.forEach(each -> bytes -= size(queued.removeFirst().update));
            published.ifPresent(batch -> {
                unconfirmed.add(batch);
                bytes += size(batch.update);
                unconfirmedBytes += size(batch.update);
            });
        }
    }

    /** Runs every second. */
    void tick() {
        maintain(host.eventLoop().epochMs());
        flush();
    }

    private synchronized void maintain(long nowMs) {
        if (!unconfirmed.isEmpty() && Math.abs(nowMs - unconfirmed.getFirst().publishedMs) >= RENEWAL_MS) {
            while (!unconfirmed.isEmpty()) {
                queued.addFirst(new Queued(unconfirmed.removeLast().update));
            }
            unconfirmedBytes = 0;
            watched = null;
        }
        if (watched != null && watched.publication.holders() > 0) {
            confirmUpTo(watched);
            watched = null;
            if (journalIsEmpty) {
                savedMs = nowMs;
            }
        }
        if (!unconfirmed.isEmpty() && (watched == null || nowMs - watchedFromMs >= WATCH_MS)) {
            watched = unconfirmed.getLast();
            watchedFromMs = nowMs;
            // The first call requests the confirmations.
            watched.publication.holders();
        }
        if (!obsolete && unsaved.isEmpty()) {
            savedMs = nowMs;
        } else if (Math.abs(nowMs - savedMs) >= SAVE_MS) {
            savedMs = nowMs;
            save();
        }
    }

    @SuppressWarnings("ReferenceEquality") // Each batch is one publication.
    private void confirmUpTo(Batch last) {
        Batch batch;
        do {
            batch = unconfirmed.removeFirst();
            bytes -= size(batch.update);
            unconfirmedBytes -= size(batch.update);
        } while (batch != last);
        nextCheckBytes = Math.min(nextCheckBytes, 2 * bytes + WINDOW_BYTES);
        if (journalBytes > 2 * bytes) {
            markObsolete();
        }
    }

    /** Writes the changes at once, so that the store's next flush covers them. */
    synchronized void save() {
        if (journal == null || closed) {
            return;
        }
        if (obsolete || journal.status().lost() || (!unsaved.isEmpty() && !journal.append(entry(unsaved)))) {
            if (bytes > 0 || !journalIsEmpty) {
                journal.replace(entry(updates()));
            }
            journalBytes = bytes;
        } else if (!journalIsEmpty) {
            journal.verify();
        }
        journalIsEmpty = journalBytes == 0;
        obsolete = false;
        unsaved.clear();
    }

    private static Bytes entry(List<byte[]> updates) {
        ByteWriter out = new ByteWriter();
        updates.forEach(out::block);
        return Bytes.wrap(out.toBytes());
    }

    /** Publishes the last batch, and stores what is unconfirmed. */
    void close() {
        flush();
        synchronized (this) {
            save();
            clear();
            closed = true;
            if (journal != null) {
                host.store().orElseThrow().releaseProtocolStore(storeName);
            }
        }
    }
}
