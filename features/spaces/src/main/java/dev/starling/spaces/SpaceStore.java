package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.peer.PeerStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Keeps a replica in a journal, and tells it which version is durable. The space's lock guards it, unless a method says otherwise. */
final class SpaceStore {
    private static final long RETRY_NS = 5 * Nanos.SECOND;

    /** Each live commit has a record of its own, so a snapshot replaces the journal when that is this many times as long. */
    private static final int GROWTH_MAX = 2;

    private static final long SMALL_BYTES = 1 << 20;

    private final PeerStore store;
    private final String name;
    private final Journal journal;
    private final SpaceDriver driver;
    private final Replica replica;

    private long bytes;
    private long bytesAfterSnapshot;
    private long prunings;
    private long requested;
    private boolean syncing;
    private boolean failing;
    private long failures;
    private long retryNs = Env.NEVER;

    /** May block while the store opens the journal, so the caller must not hold the lock. */
    SpaceStore(PeerStore store, SpaceDriver driver, Replica replica) {
        this.store = store;
        this.driver = driver;
        this.replica = replica;
        name = nameOf(replica);
        journal = InternalProtocolStore.of(store.protocolStore(name)).journal();
    }

    static String nameOf(Replica replica) {
        return "space-" + replica.log().space().hex().substring(0, 26);
    }

    /** Reads the journal. It blocks, and runs before any other thread has the space. */
    void load(Consumer<String> problems) {
        List<Bytes> records = new ArrayList<>();
        journal.read(new Journal.Reader() {
            @Override
            public void onEntry(Bytes entry) {
                records.add(entry);
            }

            @Override
            public void onDamage(boolean repaired) {
                problems.accept(
                        repaired
                                ? "was damaged in the store, and has been repaired without a loss. Check the disk"
                                : "was damaged in the store, so some of it is missing until another member connects");
            }
        });
        replica.restore(records);
        bytes = sizeOf(records);
        bytesAfterSnapshot = bytes;
        // Each load applies the compactions again. Only if a crash has prevented the last replacement does that shorten
        // the journal.
        prunings = replica.hasSkippedRecords() ? prunings : replica.feeds().prunings();
        if (journal.status().unread()) {
            problems.accept("cannot be read from the disk, so it lacks its content until a further attempt succeeds");
            retryNs = 0;
        }
    }

    /** Passes the replica's new records to the journal, and asks when they are durable. */
    void save() {
        List<Bytes> records = replica.takeUnsaved();
        bytes += sizeOf(records);
        boolean lost = records.isEmpty() ? journal.status().lost() : !journal.append(records);
        // Deleted content must leave the disk with a compaction.
        boolean mustReplace = lost || prunings != replica.feeds().prunings();
        prunings = replica.feeds().prunings();
        if (mustReplace || bytes > GROWTH_MAX * Math.max(SMALL_BYTES, bytesAfterSnapshot)) {
            List<Bytes> snapshot = replica.snapshot();
            long size = sizeOf(snapshot);
            if (mustReplace || size < bytes * 3 / 4) {
                journal.replace(snapshot);
                bytes = size;
            }
            bytesAfterSnapshot = bytes;
        }
        if (!syncing && !failing && requested < replica.version()) {
            sync();
        }
    }

    private void sync() {
        long version = replica.version();
        long losses = journal.status().losses();
        requested = version;
        syncing = true;
        store.whenDurable(durable -> driver.later(() -> onSynced(version, losses, durable)));
    }

    private void onSynced(long version, long lossesBefore, boolean durable) {
        syncing = false;
        if (!durable) {
            if (!failing) {
                driver.report("cannot be written to the disk, so its latest changes are confirmed to nobody. Free some"
                        + " space, or follow the state folder's warning; writing then resumes by itself");
            }
            failures++;
            retryNs = driver.nowNs() + RETRY_NS;
        } else if (journal.status().losses() == lossesBefore
                && !journal.status().lost()) {
            replica.onDurable(version);
        } else {
            // The store has noticed during that write that its files were removed.
            requested = 0;
        }
        failing = !durable;
    }

    boolean isRead() {
        return !journal.status().unread();
    }

    boolean isFailing() {
        return failing;
    }

    long deadlineNs() {
        return retryNs;
    }

    /** Repeats a failed write if that is due, and returns whether the caller must call {@link #retryRead}. */
    boolean tick(long nowNs) {
        if (nowNs < retryNs) {
            return false;
        }
        boolean unread = journal.status().unread();
        retryNs = unread ? nowNs + RETRY_NS : Env.NEVER;
        retryWrite();
        return unread;
    }

    /** Repeats a failed write at once. */
    void retryWrite() {
        if (failing && !syncing) {
            journal.verify();
            sync();
        }
    }

    long failures() {
        return failures;
    }

    /** Blocks, so the caller must not hold the lock. */
    void retryRead() {
        journal.retryRead((records, merged) -> driver.change(() -> {
            replica.restore(records);
            journal.replace(replica.snapshot());
            merged.run();
        }));
    }

    void delete() {
        journal.replace(List.of());
        store.releaseProtocolStore(name);
    }

    private static long sizeOf(List<Bytes> records) {
        return records.stream()
                .mapToLong(record -> record.length() + Journal.ENTRY_OVERHEAD_BYTES)
                .sum();
    }
}
