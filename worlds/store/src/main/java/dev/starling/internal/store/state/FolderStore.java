package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.groups.GroupStore;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.LateLoad;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Stores a peer's state in a folder without blocking the peer's event loop. Changes enter a bounded queue, and the
 * store's thread commits them in groups: after 64 packets or 50 ms, or immediately when a caller waits for durability. A change of a
 * protocol's store is committed at once, unless the previous one was less than those 50 ms ago.
 */
public final class FolderStore implements GroupStore {
    private static final Pattern STORE_NAME = Pattern.compile("[a-z0-9-]{1,32}");

    private final StateWriter writer;
    private final Function<String, LogFolder> storeFolders;
    private final Map<String, FolderProtocolStore> protocolStores = new ConcurrentHashMap<>();
    private final Set<String> unused = ConcurrentHashMap.newKeySet();
    private final StoreSettings settings;
    private final Consumer<? super String> warnings;
    private final Runnable onClose;
    private final StoreRuntime runtime;
    private final Runnable awaitEnd;
    private final CompletableFuture<SrpState> opened = new CompletableFuture<>();
    private final CompletableFuture<Consumer<List<SrpPacket>>> laterLoads = new CompletableFuture<>();

    private final Lock lock;
    private final Condition workAvailable;
    private List<PacketChange> changes = new ArrayList<>();
    private List<Consumer<Boolean>> callbacks = new ArrayList<>();
    private final List<Runnable> merges = new ArrayList<>();
    private PeersFile.@Nullable Content peers;
    private @Nullable Bytes book;
    private @Nullable String bookProblem;
    private boolean protocolStoreChanged;
    /** The earliest time for the next commit of protocol stores that no caller waits for. */
    private long protocolStoresDueNs;

    private long oldestChangeNs;
    private boolean lost;
    private long dropped;
    private boolean closing;
    /** False after a bug. Accessed only by the store's thread. */
    private boolean usable = true;

    private volatile StoreStatus status = StoreStatus.NEW;

    /**
     * Starts the thread, which loads the state.
     *
     * @param name the thread's name
     * @param storeFolders returns the folder of a protocol's store
     * @param warnings receives the warnings of the {@link StateWriter} on the store's thread
     * @param onClose runs when the store is closed
     */
    FolderStore(
            String name,
            StateWriter writer,
            Function<String, LogFolder> storeFolders,
            StoreSettings settings,
            Consumer<? super String> warnings,
            StoreRuntime runtime,
            Runnable onClose) {
        this.writer = writer;
        this.storeFolders = storeFolders;
        this.settings = settings;
        this.warnings = warnings;
        this.runtime = runtime;
        protocolStoresDueNs = runtime.nowNs();
        lock = runtime.newLock();
        workAvailable = lock.newCondition();
        this.onClose = onClose;
        awaitEnd = runtime.start(name, this::open, this::run);
    }

    @Override
    public SrpState load() {
        return opened.join();
    }

    @Override
    public void onLaterLoad(Consumer<List<SrpPacket>> receiver) {
        laterLoads.complete(receiver);
    }

    @Override
    public void onLatePeers(LateLoad<SrpState> receiver) {
        register(
                writer.peersRead(),
                (stored, merged) -> receiver.merge(new SrpState(stored.peers(), List.of(), stored.clock()), merged));
    }

    @Override
    public void onLatePeerBook(LateLoad<Bytes> receiver) {
        register(writer.peerStoreRead(), receiver);
    }

    private <T> void register(RetriedRead<T> read, LateLoad<T> receiver) {
        if (read.deliverTo((stored, merged) -> receiver.merge(stored, () -> queueMerge(merged)))) {
            protocolStoreChanged();
        }
    }

    /** A confirmation takes effect with the next group, because the current one may have a snapshot from before the merge. */
    private void queueMerge(Runnable merged) {
        lock.lock();
        try {
            merges.add(merged);
        } finally {
            lock.unlock();
        }
        protocolStoreChanged();
    }

    @Override
    public void put(SrpPacket packet) {
        lock.lock();
        try {
            if (changes.size() >= settings.queue() || closing) {
                dropped++;
                lost = true;
                return;
            }
            add(new PacketChange.Put(packet));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void remove(List<Bytes> packetIds) {
        lock.lock();
        try {
            // A dropped removal only retains a packet longer than necessary.
            if (changes.size() < settings.queue() && !closing) {
                add(new PacketChange.Remove(List.copyOf(packetIds)));
            }
        } finally {
            lock.unlock();
        }
    }

    private void add(PacketChange change) {
        if (changes.isEmpty()) {
            oldestChangeNs = runtime.nowNs();
        }
        changes.add(change);
        if (changes.size() == 1 || changes.size() == settings.commitPackets()) {
            workAvailable.signal();
        }
    }

    @Override
    public void peers(List<SrpState.KnownPeer> known, long joinClock) {
        lock.lock();
        try {
            peers = new PeersFile.Content(known, joinClock);
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Bytes loadPeerBook() {
        opened.join();
        return writer.book(); // It does not change after opening.
    }

    @Override
    public void reportCorruptPeerBook(String reason) {
        lock.lock();
        try {
            bookProblem = reason;
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void savePeerBook(Bytes snapshot) {
        lock.lock();
        try {
            book = snapshot;
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public InternalProtocolStore protocolStore(String name) {
        if (!STORE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a store's name must be 1 to 32 lower-case letters, digits and dashes, such as kad, not \"" + name
                            + '"');
        }
        return protocolStores.compute(name, (key, present) -> {
            unused.remove(key);
            if (present != null) {
                return present;
            }
            FolderProtocolStore store = new FolderProtocolStore(storeFolders.apply(key), this::protocolStoreChanged);
            store.read(warnings);
            writer.add(store);
            return store;
        });
    }

    @Override
    public void releaseProtocolStore(String name) {
        protocolStores.computeIfPresent(name, (key, store) -> {
            unused.add(key);
            return store;
        });
        protocolStoreChanged();
    }

    /**
     * Closes the protocol stores that are unused and fully written, to free their memory and files. Called on the
     * store's thread.
     */
    private void releaseProtocolStores() {
        for (String name : unused) {
            protocolStores.computeIfPresent(name, (key, store) -> {
                if (store.isWaiting() || !unused.remove(key)) {
                    return store;
                }
                writer.remove(store);
                store.release(warnings);
                return null;
            });
        }
    }

    private void protocolStoreChanged() {
        lock.lock();
        try {
            if (!protocolStoreChanged) {
                protocolStoreChanged = true;
                workAvailable.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void whenDurable(Consumer<Boolean> callback) {
        lock.lock();
        try {
            if (!closing && callbacks.size() < settings.queue()) {
                callbacks.add(callback);
                workAvailable.signal();
                return;
            }
        } finally {
            lock.unlock();
        }
        callback.accept(false);
    }

    /** Returns the status after the last commit. */
    public StoreStatus status() {
        return status;
    }

    /** Makes a last attempt to commit everything, even during a backoff, and stops the thread. */
    @Override
    public void close() {
        lock.lock();
        try {
            closing = true;
            workAvailable.signal();
        } finally {
            lock.unlock();
        }
        awaitEnd.run();
        onClose.run();
    }

    /** The work for one group commit. */
    private record Group(
            List<PacketChange> changes,
            PeersFile.@Nullable Content peers,
            @Nullable Bytes book,
            @Nullable String bookProblem,
            List<Consumer<Boolean>> callbacks,
            boolean lost,
            boolean last,
            long dropped) {}

    private void open() {
        try {
            SrpState state = writer.open(runtime.nowNs());
            opened.complete(state);
        } catch (RuntimeException | Error broken) {
            usable = reportBug(broken);
            opened.complete(SrpState.EMPTY);
        }
    }

    private void run() {
        while (true) {
            Group group = next();
            boolean durable = false;
            if (usable) {
                try {
                    if (group.bookProblem() != null) {
                        writer.bookUnusable(group.bookProblem());
                    }
                    if (group.book() != null) {
                        writer.book(group.book());
                    }
                    boolean asked = !group.callbacks().isEmpty();
                    durable = writer.commit(group.changes(), group.peers(), asked, group.last(), runtime.nowNs());
                    List<SrpPacket> late = writer.takeLoadedLater();
                    if (!late.isEmpty() && !group.last()) {
                        laterLoads.thenAccept(receiver -> receiver.accept(late));
                    }
                    releaseProtocolStores();
                    status = writer.status(group.dropped());
                } catch (RuntimeException | Error broken) {
                    usable = reportBug(broken);
                }
            }
            answer(group.callbacks(), durable && !group.lost());
            if (group.last()) {
                writer.close();
                return;
            }
        }
    }

    /** Handles a bug, as opposed to an I/O error. The peer is warned and continues without a store. */
    private boolean reportBug(Throwable defect) {
        if (defect instanceof Error unwinding && runtime.crashed()) {
            throw unwinding;
        }
        status = new StoreStatus(false, 0, 0, 0, 0, 0, status.dropped());
        warnings.accept("the store failed because of a bug in Starling; please report it: " + defect
                + ". Continuing in memory: what is published from now on is lost when this process ends.");
        return false;
    }

    private void answer(List<Consumer<Boolean>> toCall, boolean durable) {
        for (Consumer<Boolean> callback : toCall) {
            try {
                callback.accept(durable);
            } catch (RuntimeException thrown) {
                warnings.accept("a callback for durability threw: " + thrown);
            }
        }
    }

    private Group next() {
        lock.lock();
        try {
            long waitNs;
            while ((waitNs = untilDueNs()) > 0) {
                try {
                    workAvailable.awaitNanos(waitNs);
                } catch (InterruptedException ignored) {
                    // Only close() stops this thread.
                }
            }
            merges.forEach(Runnable::run);
            merges.clear();
            Group group = new Group(changes, peers, book, bookProblem, callbacks, lost, closing, dropped);
            changes = new ArrayList<>();
            callbacks = new ArrayList<>();
            peers = null;
            book = null;
            bookProblem = null;
            if (protocolStoreChanged) {
                protocolStoreChanged = false;
                protocolStoresDueNs = runtime.nowNs() + settings.commitDelayNs();
            }
            lost = false;
            return group;
        } finally {
            lock.unlock();
        }
    }

    private long untilDueNs() {
        if (closing || !callbacks.isEmpty()) {
            return 0;
        }
        if (!usable) {
            return Env.NEVER;
        }
        if (peers != null || book != null || bookProblem != null || changes.size() >= settings.commitPackets()) {
            return 0;
        }
        long now = runtime.nowNs();
        long wakeAtNs = writer.wakeAtNs();
        long untilWakeNs = wakeAtNs == Env.NEVER ? Env.NEVER : wakeAtNs - now;
        if (protocolStoreChanged) {
            untilWakeNs = Math.min(untilWakeNs, protocolStoresDueNs - now);
        }
        return changes.isEmpty() ? untilWakeNs : Math.min(untilWakeNs, oldestChangeNs + settings.commitDelayNs() - now);
    }
}
