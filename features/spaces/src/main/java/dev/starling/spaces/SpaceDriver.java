package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.identity.KeyType;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.documents.commits.CommitDocuments;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.content.Contents;
import dev.starling.internal.spaces.content.OwnFeeds;
import dev.starling.internal.spaces.keys.Names;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Replica} on a peer, in either world. One lock guards the replica and everything around it. Nothing waits or calls the
 * application under that lock, and a document's lock is taken before it. One thread does the work that has no caller.
 */
final class SpaceDriver {
    /** Members pass keys on after a random delay of up to this much for each device, so that few of them do the same. */
    private static final long MAINTENANCE_NS_PER_DEVICE = Nanos.SECOND / 5;

    /** The real world sets no timer for a wait of this length, and the simulator's clock does not overflow. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(10 * 365);

    private final Peer peer;
    private final ProtocolHost host;
    private final Consumer<String> problems;
    private final SharedHeap.Share heap;

    private final Object lock = new Object();
    final Replica replica;
    final OwnFeeds own;
    final Contents contents;
    final SpaceLinks links;
    final SpaceDocuments documents;
    final SpaceFiles files;
    final SpaceCompactions compactions;
    private final @Nullable SpaceStore store;

    /** Completed and replaced at each change, for which threads wait. */
    private final AtomicReference<Pending<Boolean>> changed;

    private final Queue<Runnable> postponed = new ConcurrentLinkedQueue<>();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final List<Runnable> endActions = new ArrayList<>();
    private Consumer<Contents.Withdrawal> withdrawals = withdrawal -> {};

    private @Nullable Roster roster;
    private @Nullable Names names;
    private long maintenanceNs = Env.NEVER;
    private long countedDrops;
    private volatile long quota;
    private volatile boolean ended;

    /** Loads the space from the peer's store, which blocks. */
    SpaceDriver(
            Peer peer,
            CommitDocuments.Opener opener,
            Bytes id,
            SharedHeap.Share heap,
            long quota,
            Consumer<String> problems) {
        this.peer = peer;
        this.problems = problems;
        this.heap = heap;
        this.quota = quota;
        host = ProtocolHost.of(peer);
        changed = new AtomicReference<>(host.pending());
        replica = new Replica(
                id,
                peer.identity(),
                opener.random(),
                () -> Math.min(this.quota, heap.bytesMax()),
                host.store().isPresent());
        own = new OwnFeeds(replica);
        contents = new Contents(replica, own);
        links = new SpaceLinks(this);
        documents = new SpaceDocuments(this, opener);
        files = new SpaceFiles(this);
        compactions = new SpaceCompactions(this);
        store = host.store()
                .map(present -> new SpaceStore(present, this, replica))
                .orElse(null);
        if (store != null) {
            store.load(problem -> {
                files.distrustJournal();
                report(problem);
            });
        }
    }

    void start() {
        change(() -> {});
        files.start();
        InternalHost.of(host).linger().add(this, "change", " of a space", new Backlog());
        host.spawn("space " + shortId(), this::work);
    }

    /** Returns the limit for the files and the commits together. */
    long quota() {
        return quota;
    }

    /** Changes the quota, and asks the other members for what has not fitted. A lower one erases nothing. */
    void setQuota(long bytes) {
        change(() -> {
            quota = bytes;
            links.hurry();
            files.supplier.askAgain();
        });
    }

    Peer peer() {
        return peer;
    }

    ProtocolHost host() {
        return host;
    }

    long nowNs() {
        return host.eventLoop().nowNs();
    }

    private String shortId() {
        return replica.log().space().hex().substring(0, 8);
    }

    static PeerId peerOf(Bytes device) {
        return PublicKey.ed25519(device).peerId();
    }

    /** Returns the Ed25519 key of a peer, or empty if it has another kind of key. */
    static Optional<Bytes> deviceOf(PeerId peer) {
        try {
            return peer.inlineKey()
                    .map(PublicKey::of)
                    .filter(key -> key.type() == KeyType.ED25519)
                    .map(PublicKey::data);
        } catch (IllegalArgumentException notAKey) {
            return Optional.empty();
        }
    }

    /** Passes a problem to the application. The text continues "the space …". */
    void report(String problem) {
        problems.accept("the space " + shortId() + " " + problem);
    }

    // ---- the lock

    <T> T read(Supplier<T> reading) {
        synchronized (lock) {
            return reading.get();
        }
    }

    /** Changes the space under its lock, and then stores the result and wakes all that wait for one. */
    void change(Runnable changing) {
        try {
            synchronized (lock) {
                try {
                    changing.run();
                } finally {
                    settle();
                }
            }
        } finally {
            wake();
        }
    }

    /** Like {@link #change}, for a user's request, which also covers all earlier edits. */
    <T> T request(Supplier<T> changing) {
        List<T> result = new ArrayList<>(1);
        change(() -> {
            requireOpen();
            own.flush();
            result.add(changing.get());
        });
        return result.getFirst();
    }

    void requireOpen() {
        if (ended) {
            throw new PeerException(PeerException.Code.CLOSED, "the space is deleted, or its peer is closed");
        }
    }

    /** Runs a change on the space's own thread. It may be called on any thread, also on an event loop. */
    void later(Runnable changing) {
        postponed.add(changing);
        wake();
    }

    private Pending<Boolean> nextChange() {
        return Objects.requireNonNull(changed.get());
    }

    private void wake() {
        changed.getAndSet(host.pending()).complete(true);
        watchers.forEach(Runnable::run);
    }

    /** Signs the own commits, for a caller that holds the lock and is about to send or read them. */
    void flush() {
        long before = replica.version();
        own.flush();
        if (replica.version() > before) {
            settle();
            wake();
        }
    }

    private void settle() {
        if (ended) {
            return;
        }
        if (store != null) {
            store.save();
        } else {
            var unused = replica.takeUnsaved();
        }
        files.settle();
        heap.set(replica.bytes());
        contents.update();
        contents.takeWithdrawals().forEach(withdrawals);
        if (roster != replica.roster() || (maintenanceNs == Env.NEVER && replica.needsMaintenance())) {
            roster = replica.roster();
            names = null;
            long spread = MAINTENANCE_NS_PER_DEVICE * Math.max(1, roster.seats().size());
            maintenanceNs = Math.min(maintenanceNs, nowNs() + replica.random().nextLong(spread));
        }
        for (; countedDrops < replica.dropped(); countedDrops++) {
            host.incrementCounter("spaces-dropped");
        }
    }

    /** The caller holds the lock. */
    Names names() {
        if (names == null || roster != replica.roster()) {
            names = new Names(replica.log(), replica.roster(), replica.keyring());
        }
        return names;
    }

    /** Sets the only receiver of withdrawals, which runs under the lock. */
    void onWithdrawal(Consumer<Contents.Withdrawal> receiver) {
        withdrawals = receiver;
    }

    // ---- waiting

    /** Blocks until a condition holds under the lock. Returns false after the timeout, or once the space has ended. */
    boolean await(BooleanSupplier condition, Duration timeout) {
        long startNs = nowNs();
        while (true) {
            Pending<Boolean> next = nextChange();
            if (read(condition::getAsBoolean)) {
                return true;
            }
            Duration left = timeout.minusNanos(nowNs() - startNs);
            if (ended || !left.isPositive()) {
                return false;
            }
            var unused = next.await(left.compareTo(LONGEST_WAIT) < 0 ? left : LONGEST_WAIT);
        }
    }

    /** Runs a task on a handler thread now, and again after any number of changes. */
    Subscription watch(String name, Runnable task) {
        AtomicBoolean queued = new AtomicBoolean();
        AtomicReference<Runnable> watcher = new AtomicReference<>(() -> {});
        Inbox<Boolean> inbox = host.inbox(
                name + " of the space " + shortId(),
                change -> {
                    queued.set(false);
                    task.run();
                },
                change -> 0,
                closed -> watchers.remove(watcher.get()));
        Runnable onChange = () -> {
            if (ended) {
                inbox.close();
            } else if (queued.compareAndSet(false, true)) {
                inbox.put(true);
            }
        };
        watcher.set(onChange);
        watchers.add(onChange);
        onChange.run();
        return inbox;
    }

    private void work() {
        try {
            while (!ended) {
                Pending<Boolean> next = nextChange();
                long waitNs = step() - nowNs();
                if (waitNs > 0) {
                    var unused = next.await(Duration.ofNanos(Math.min(waitNs, LONGEST_WAIT.toNanos())));
                }
            }
        } catch (PeerException closed) {
            // The peer has closed.
        }
    }

    /** Does what is due, and returns the time of the next step. */
    private long step() {
        long now = nowNs();
        if (!postponed.isEmpty() || read(() -> now >= maintenanceNs)) {
            change(() -> {
                for (Runnable task = postponed.poll(); task != null; task = postponed.poll()) {
                    task.run();
                }
                if (now >= maintenanceNs) {
                    maintenanceNs = Env.NEVER;
                    replica.maintain();
                }
            });
        }
        if (store != null && read(() -> store.tick(now))) {
            store.retryRead();
        }
        long deadlineNs = read(() -> {
            flush();
            return Math.min(maintenanceNs, store == null ? Env.NEVER : store.deadlineNs());
        });
        documents.refresh();
        return Math.min(Math.min(deadlineNs, files.step(now)), Math.min(compactions.step(now), links.call(now)));
    }

    // ---- receipts

    /** The caller holds the lock. */
    Receipt receipt(boolean withFiles) {
        replica.hearsay().follow(replica.raiseMark());
        return new Receipt(this, replica.version(), replica.mark(), withFiles);
    }

    /** The caller holds the lock. */
    Receipt.Progress progress(long version, long mark, boolean withFiles) {
        boolean saved = store != null && replica.isDurable(version);
        if (own.hasDetachedCommits()) {
            return new Receipt.Progress(saved, Set.of(), Set.of());
        }
        Set<PeerId> keepers = new TreeSet<>();
        Set<PeerId> devices = new TreeSet<>();
        for (Bytes device : links.holders(mark)) {
            replica.roster()
                    .seatOf(device)
                    .filter(seat -> seat.role() != Role.KEEPER || !withFiles || files.supplier.hasFiles(device, mark))
                    .ifPresent(seat -> (seat.role() == Role.KEEPER ? keepers : devices).add(peerOf(device)));
        }
        for (Bytes device : replica.hearsay().holders(mark)) {
            replica.roster()
                    .seatOf(device)
                    .filter(seat -> seat.role() != Role.KEEPER)
                    .ifPresent(seat -> devices.add(peerOf(device)));
        }
        return new Receipt.Progress(saved, Collections.unmodifiableSet(keepers), Collections.unmodifiableSet(devices));
    }

    /** Blocks until all changes so far are on this device's disk. Returns false if there is none, or it fails. */
    boolean awaitStored(Duration timeout) {
        long version = request(replica::version);
        if (store == null) {
            return false;
        }
        long failures = read(() -> {
            store.retryWrite();
            return store.failures();
        });
        return await(() -> replica.isDurable(version) || store.failures() > failures, timeout)
                && read(() -> replica.isDurable(version));
    }

    /** Blocks until this replica and a neighbour have exchanged everything, and its documents show the result. */
    boolean awaitSynced(Duration timeout) {
        long mark = request(() -> {
            links.hurry();
            return replica.raiseMark();
        });
        long startNs = nowNs();
        boolean synced = await(() -> links.confirmedMark() >= mark, timeout)
                && (store == null || awaitStored(timeout.minusNanos(nowNs() - startNs)));
        documents.refreshAll();
        return synced;
    }

    /** Delays the peer's close until a neighbour has this device's changes, or at least its disk. */
    private final class Backlog implements Linger.Backlog {
        @Override
        public long size() {
            return read(() -> {
                SpaceDriver.this.flush();
                return links.confirmedMark() < replica.markOfOwnChanges() ? 1 : 0;
            });
        }

        @Override
        public boolean flush() {
            return read(() -> !links.linked().isEmpty());
        }

        @Override
        public boolean store() {
            return store != null && read(() -> !replica.isDurable(replica.version()) && !store.isFailing());
        }

        @Override
        public long unstoredSize() {
            return store != null && read(() -> replica.isDurable(replica.version())) ? 0 : size();
        }

        @Override
        public Optional<PeerException> loss() {
            return store == null || !read(store::isFailing) || unstoredSize() == 0
                    ? Optional.empty()
                    : Optional.of(new PeerException(
                            PeerException.Code.STORAGE,
                            "closed with changes of a space that neither the store nor another member holds; check the"
                                    + " disk and its free space"));
        }
    }

    // ---- the end

    void requireRead() {
        if (!isRead()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the space " + shortId() + " cannot be read from the disk; check the disk");
        }
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns whether the replica has all that its store holds. Otherwise it may not know who has been removed. */
    boolean isRead() {
        return store == null || store.isRead();
    }

    /** Adds an action for {@link #end}. It must not block. */
    void onEnd(Runnable action) {
        read(() -> endActions.add(action));
    }

    /** Stops all work, and removes the stored space if it is {@code deleted}. It does not wait. */
    void end(boolean deleted) {
        List<Runnable> actions = read(() -> {
            if (ended) {
                return List.<Runnable>of();
            }
            flush();
            ended = true;
            heap.set(0);
            if (deleted && store != null) {
                store.delete();
            }
            return List.copyOf(endActions);
        });
        InternalHost.of(host).linger().remove(this);
        wake();
        actions.forEach(Runnable::run);
        documents.stop();
    }
}
