package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one peer's state to its folder. When writing fails, it warns once, holds a bounded backlog in memory, and
 * retries with exponential backoff. It is not thread-safe and reads no clock.
 *
 * <pre>
 *              IOException: one warning,
 *              the log is closed
 *   writing ────────────────────────────► waiting (commits return false; changes are queued)
 *      ▲                                       │  ▲
 *      │  success: one notice                  ▼  │ failure: the delay doubles
 *      └──────────────────────────────────  retrying: reopen the log, write the backlog
 * </pre>
 */
public final class StateWriter {
    /** The interval at which an idle writer checks that the folder still exists. */
    private static final long CHECK_INTERVAL_NS = 10_000_000_000L;

    /** The number of attempts, which take about two minutes, after which an unreadable file counts as damaged. */
    private static final int READ_ATTEMPTS = 8;

    private final LogFolder root;
    private final LogFolder packetsFolder;
    private final PeersFile peersFile;
    private final PeerStoreFile peerStoreFile;
    private final RetriedRead<PeersFile.Content> peersRead;
    private final RetriedRead<Bytes> peerStoreRead;
    private final StoreSettings settings;
    private final Consumer<? super String> warnings;
    private final WriteBacklog backlog;
    private final FolderRestorer upkeep;
    /** The protocol stores. Any thread may add one; the store's thread writes them. */
    private final List<FolderProtocolStore> protocolStores = new CopyOnWriteArrayList<>();

    private long checkAtNs;
    private long droppedByRemoved;

    private @Nullable PacketLog log;
    private SegmentLog.@Nullable Tail distrusted;
    private int failedReads;

    private boolean loaded;
    private List<SrpPacket> loadedLater = List.of();
    private PeersFile.@Nullable Content peersToWrite;
    private @Nullable Bytes peerStoreToWrite;
    /** The content that was written last, in case the folder must be recreated. */
    private PeersFile.@Nullable Content peersWritten;

    private @Nullable Bytes peerStoreWritten;
    private Bytes storedPeerStore = Bytes.EMPTY;
    private long peersDueNs = Long.MIN_VALUE;

    private boolean failing;
    private boolean failedOnMissingFile;
    private long failedAtNs;
    private long retryAtNs;
    private int recentFailures;

    public StateWriter(
            LogFolder root, LogFolder packetsFolder, StoreSettings settings, Consumer<? super String> warnings) {
        this(root, packetsFolder, settings, warnings, FolderRestorer.NONE);
    }

    /**
     * Creates a writer without opening the folder.
     *
     * @param warnings receives a sentence when writing stops or resumes, and when damage is found
     * @param upkeep called before each commit
     */
    StateWriter(
            LogFolder root,
            LogFolder packetsFolder,
            StoreSettings settings,
            Consumer<? super String> warnings,
            FolderRestorer upkeep) {
        this.upkeep = upkeep;
        this.root = root;
        this.packetsFolder = packetsFolder;
        this.settings = settings;
        this.warnings = warnings;
        peersFile = new PeersFile(root);
        peerStoreFile = new PeerStoreFile(root);
        peersRead = new RetriedRead<>(() -> peersFile.read(warnings));
        peerStoreRead = new RetriedRead<>(() -> peerStoreFile.read(warnings));
        backlog = new WriteBacklog(settings.backlogBytes());
    }

    /** Loads the stored state. Unreadable data is skipped with a warning. */
    public SrpState open(long nowNs) {
        checkAtNs = nowNs + CHECK_INTERVAL_NS;
        PeersFile.Content known = PeersFile.Content.EMPTY;
        List<SrpPacket> packets = new ArrayList<>();
        try {
            known = peersRead.read();
        } catch (IOException e) {
            failed(e, nowNs);
        }
        try {
            storedPeerStore = peerStoreRead.read();
        } catch (IOException e) {
            if (!failing) {
                failed(e, nowNs);
            }
        }
        try {
            log = openLog(packets::add, /* last= */ false);
        } catch (IOException e) {
            // The peer would discard the fragments of a message whose head is missing.
            packets.clear();
            failed(e, nowNs);
        }
        return new SrpState(known.peers(), packets, known.clock());
    }

    /** Returns the peer store snapshot that {@link #open} has read, or no bytes if there was none. */
    Bytes book() {
        return storedPeerStore;
    }

    RetriedRead<PeersFile.Content> peersRead() {
        return peersRead;
    }

    RetriedRead<Bytes> peerStoreRead() {
        return peerStoreRead;
    }

    /** Moves the stored peer store snapshot aside because it is invalid. */
    void bookUnusable(String reason) {
        peerStoreFile.unusable(reason, warnings);
    }

    /** Includes a protocol's store in all further commits. */
    void add(FolderProtocolStore store) {
        protocolStores.add(store);
    }

    /** Removes a protocol's store that has no pending changes. */
    void remove(FolderProtocolStore store) {
        protocolStores.remove(store);
        droppedByRemoved += store.dropped();
    }

    /** Sets the peer store snapshot for the next commit. */
    void book(Bytes changed) {
        peerStoreToWrite = changed;
    }

    /** Returns whether all stored packets that can be read have been loaded. */
    boolean isLoaded() {
        return loaded;
    }

    /** Returns the packets that a commit has read because {@link #open} could not, and forgets them. */
    List<SrpPacket> takeLoadedLater() {
        List<SrpPacket> packets = loadedLater;
        loadedLater = List.of();
        return packets;
    }

    /** Opens the log. A read error may pass, so it is a failure like that of a write, unless it has persisted. */
    private PacketLog openLog(Consumer<? super SrpPacket> packets, boolean last) throws IOException {
        PacketLog opened = PacketLog.open(packetsFolder, settings.log(), distrusted, packets);
        IOException error = opened.readError();
        if (error == null) {
            failedReads = 0;
        } else if (!last && ++failedReads < READ_ATTEMPTS) {
            opened.close();
            throw error;
        }
        if (!loaded) {
            loaded = true;
            opened.damage(packetsFolder.path()).ifPresent(warnings);
        }
        return opened;
    }

    /**
     * Makes changes durable.
     *
     * @param changes the changes in order
     * @param peers the known peers, if they have changed
     * @param asked whether a caller waits for durability; the known peers and the peer store are then written too
     * @param last whether this is the final call, which ignores the backoff
     * @return whether all changes of this and earlier calls are durable, except for known peers that wait for an unread file
     */
    public boolean commit(
            List<PacketChange> changes, PeersFile.@Nullable Content peers, boolean asked, boolean last, long nowNs) {
        changes.forEach(this::enqueue);
        peersToWrite = peers == null ? peersToWrite : peers;
        boolean backingOff = failing && nowNs < retryAtNs && !last;
        // A write that overlapped with the removal of the folder is no reason to let a waiting caller fail.
        if (backingOff && !(asked && failedOnMissingFile)) {
            backlog.trim();
            return false;
        }
        boolean complete = true;
        try {
            checkAtNs = nowNs + CHECK_INTERVAL_NS;
            if (upkeep.renewed()) {
                reopen();
            } else if (backingOff) {
                backlog.trim();
                return false;
            }
            writePackets(last);
            if (!last) {
                peersRead.retry(nowNs, failing);
                peerStoreRead.retry(nowNs, failing);
                protocolStores.forEach(store -> store.retryReads(nowNs, failing));
            }
            writePeers(asked || last, nowNs);
            for (FolderProtocolStore store : protocolStores) {
                if (store.isWaiting()) {
                    complete &= store.write();
                }
                if (asked && store.takeLoss()) {
                    complete = false;
                }
            }
        } catch (IOException e) {
            failed(e, nowNs);
            backlog.trim();
            // This write may be the first sign of a removal. The second call is in the backoff, so there is no third.
            return asked && !last && !backingOff && failedOnMissingFile && commit(List.of(), null, asked, last, nowNs);
        }
        if (failing) {
            failing = false;
            warnings.accept("writing to " + root.path() + " works again; what was kept in memory is stored now.");
        }
        return complete && !hasPeersToWrite();
    }

    private boolean hasPeersToWrite() {
        return (peersToWrite != null && !peersRead.holdsWrites())
                || (peerStoreToWrite != null && !peerStoreRead.holdsWrites());
    }

    private void enqueue(PacketChange change) {
        switch (change) {
            case PacketChange.Put(SrpPacket packet) -> backlog.put(packet.packetId(), SrpCodec.encode(packet));
            case PacketChange.Remove(List<Bytes> packetIds) -> {
                for (Bytes packetId : packetIds) {
                    backlog.remove(packetId, log == null || log.contains(packetId));
                }
            }
        }
    }

    /** Reopens everything, because the open files belong to a folder that was removed. */
    private void reopen() {
        close();
        distrusted = null;
        peersToWrite = peersToWrite == null ? peersWritten : peersToWrite;
        peerStoreToWrite = peerStoreToWrite == null ? peerStoreWritten : peerStoreToWrite;
        protocolStores.forEach(FolderProtocolStore::renewed);
    }

    private void writePackets(boolean last) throws IOException {
        PacketLog to = log;
        if (to == null) {
            List<SrpPacket> packets = new ArrayList<>();
            to = openLog(loaded ? packet -> {} : packets::add, last);
            log = to;
            loadedLater = packets;
        }
        if (backlog.size() > 0) {
            to.write(backlog.entries());
            backlog.clear();
        }
    }

    private void writePeers(boolean atOnce, long nowNs) throws IOException {
        if (!hasPeersToWrite() || !(atOnce || nowNs >= peersDueNs)) {
            return;
        }
        if (peersToWrite != null && !peersRead.holdsWrites()) {
            peersRead.preserve(peersFile.file(), warnings);
            peersFile.write(peersToWrite);
            peersWritten = peersToWrite;
            peersToWrite = null;
        }
        if (peerStoreToWrite != null && !peerStoreRead.holdsWrites()) {
            peerStoreRead.preserve(peerStoreFile.file(), warnings);
            peerStoreFile.write(peerStoreToWrite);
            peerStoreWritten = peerStoreToWrite;
            peerStoreToWrite = null;
        }
        peersDueNs = nowNs + settings.peersEveryNs();
    }

    private void failed(IOException e, long nowNs) {
        protocolStores.forEach(FolderProtocolStore::distrust);
        if (log != null) {
            SegmentLog.Tail tail = log.tail();
            distrusted = tail == null ? distrusted : tail;
            log.close();
            log = null;
        }
        if (!failing && nowNs - failedAtNs > settings.retryMaxNs()) {
            recentFailures = 0;
        }
        failedAtNs = nowNs;
        failedOnMissingFile = e instanceof NoSuchFileException;
        retryAtNs = nowNs + settings.retries().delayNs(++recentFailures);
        if (!failing) {
            failing = true;
            warnings.accept("cannot use the state folder " + root.path() + ": " + StorageProblem.reason(e)
                    + ". Continuing in memory: what is published and learned from now on is lost when this process ends."
                    + " To fix this: " + StorageProblem.of(e).advice(root.path())
                    + ". Writing then resumes by itself.");
        }
    }

    /** Returns the time at which {@link #commit} has work without a new change, or {@link Env#NEVER}. */
    long wakeAtNs() {
        if (failing) {
            return retryAtNs;
        }
        long lookNs = upkeep.equals(FolderRestorer.NONE) ? Env.NEVER : checkAtNs;
        lookNs = Math.min(lookNs, Math.min(peersRead.wakeAtNs(), peerStoreRead.wakeAtNs()));
        for (FolderProtocolStore store : protocolStores) {
            lookNs = Math.min(lookNs, store.wakeAtNs());
        }
        return hasPeersToWrite() ? Math.min(lookNs, peersDueNs) : lookNs;
    }

    /**
     * Returns the status.
     *
     * @param dropped the number of packets that were dropped before they reached this writer
     */
    public StoreStatus status(long dropped) {
        long all = dropped
                + droppedByRemoved
                + backlog.dropped()
                + protocolStores.stream()
                        .mapToLong(FolderProtocolStore::dropped)
                        .sum();
        return log == null ? new StoreStatus(!failing, 0, 0, 0, 0, 0, all) : log.status(!failing, all);
    }

    public void close() {
        protocolStores.forEach(FolderProtocolStore::close);
        if (log != null) {
            log.close();
            log = null;
        }
    }
}
