package dev.starling.internal.store.state;

import dev.starling.identity.Identity;
import dev.starling.internal.host.platform.Platform;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The implementation of {@code StateFolder}: the folder's lock, identity and store. Thread-safe. */
public final class FolderState implements AutoCloseable {
    private static final String PEERS = "peers";
    private static final String PACKETS = "packets";
    private static final String PROTOCOL_STORES = "shelves";

    private final DiskFolder folder;
    private volatile @Nullable FolderLock lock;
    private final Consumer<? super String> warnings;
    private final ReentrantLock guard = new ReentrantLock();
    private @Nullable Identity identity;
    private @Nullable FolderStore store;
    /** Whether the folder was without any state when this instance opened its store. */
    private boolean beganEmpty;
    /** Whether a restoration has begun but not finished. Only the store's thread uses it. */
    private boolean restoring;

    private FolderState(DiskFolder folder, @Nullable FolderLock lock, Consumer<? super String> warnings) {
        this.folder = folder;
        this.lock = lock;
        this.warnings = warnings;
    }

    /**
     * Opens and locks a folder. A folder that is not writable needs no lock.
     *
     * @param path an absolute path
     * @throws PeerException with STORAGE if the folder is in use
     */
    public static FolderState open(Path path, Consumer<? super String> warnings) {
        DiskFolder folder = new DiskFolder(path);
        FolderLock lock = null;
        try {
            folder.create();
            lock = FolderLock.acquire(path);
            folder = folder.onThisDisk();
        } catch (IOException unwritable) {
            // The first write, of the identity or by the store, reports the problem.
        }
        return new FolderState(folder, lock, warnings);
    }

    /** See {@code StateFolder.identity()}. */
    public Identity identity() {
        guard.lock();
        try {
            if (identity == null) {
                identity = readOrCreate();
            }
            return identity;
        } finally {
            guard.unlock();
        }
    }

    /** See {@code StateFolder.hasIdentity()}. */
    public boolean hasIdentity() {
        return !Files.notExists(folder.root().resolve(IdentityFile.NAME), LinkOption.NOFOLLOW_LINKS)
                || !Files.notExists(folder.root().resolve(IdentityFile.PEER_ID), LinkOption.NOFOLLOW_LINKS);
    }

    private String advice(IOException problem) {
        StorageProblem trouble = StorageProblem.of(problem);
        String path = folder.root().toString();

        return trouble == StorageProblem.DENIED && !Files.exists(folder.root())
                ? Platform.current().deniedFolderAdvice(path, /* exists= */ false) + ", or use a folder elsewhere"
                : trouble.advice(path);
    }

    private Identity readOrCreate() {
        IdentityFile file = new IdentityFile(folder);
        Optional<Identity> stored;
        Optional<String> recorded;
        try {
            stored = file.read();
            recorded = file.recordedPeerId();
        } catch (IOException e) {
            // A key exists, so silently continuing under another identity would be wrong.
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot read the secret key " + folder.root().resolve(IdentityFile.NAME) + ": "
                            + StorageProblem.reason(e) + "; "
                            + advice(e),
                    e);
        }
        boolean renewal = file.isRenewalRequested();
        if (stored.isEmpty() && !renewal && (recorded.isPresent() || (!beganEmpty && hasState()))) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the secret key " + folder.root().resolve(IdentityFile.NAME)
                            + recorded.map(id -> " of the peer " + id).orElse(" of the peer that has used this folder")
                            + " is missing; put a copy of it back, or, to become another peer, run: "
                            + file.renewalCommand());
        }
        Identity result = stored.orElseGet(() -> create(file));
        if (!recorded.equals(Optional.of(result.peerId().toString()))) {
            recorded.ifPresent(before -> warnings.accept(
                    "the secret key in " + folder.root() + " has been replaced, so the peer id has changed from "
                            + before + " to " + result.peerId() + "."));
            file.record(result);
        }
        if (renewal) {
            try {
                file.endRenewal();
            } catch (IOException readOnly) {
                // The next start tries again.
            }
        }
        return result;
    }

    /** A folder of an earlier release has no record of its peer id, so only its other files show that a peer has used it. */
    private boolean hasState() {
        return Stream.of(PEERS, PeerStoreFile.NAME, PACKETS, PROTOCOL_STORES)
                .anyMatch(name -> Files.exists(folder.root().resolve(name)));
    }

    private Identity create(IdentityFile file) {
        try {
            return file.create();
        } catch (IOException unwritable) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot store a secret key in " + folder.root() + ": " + StorageProblem.reason(unwritable) + "; "
                            + advice(unwritable),
                    unwritable);
        }
    }

    /**
     * Opens the store.
     *
     * @throws PeerException with STORAGE if it is already open
     */
    public FolderStore store(Consumer<? super String> storeWarnings) {
        return store(storeWarnings, StoreSettings.DEFAULT);
    }

    FolderStore store(Consumer<? super String> storeWarnings, StoreSettings settings) {
        guard.lock();
        try {
            if (store != null) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the store of " + folder.root() + " is open already; each peer needs a folder of its own");
            }
            beganEmpty |= identity == null && !hasState();
            DiskFolder packets = folder.resolve(PACKETS);
            StateWriter writer =
                    new StateWriter(folder, packets, settings, storeWarnings, () -> renewed(storeWarnings));
            FolderStore opened = new FolderStore(
                    "starling-store-" + folder.root().getFileName(),
                    writer,
                    name -> folder.resolve(PROTOCOL_STORES).resolve(name),
                    settings,
                    storeWarnings,
                    StoreRuntime.of(folder.root()),
                    this::storeClosed);
            store = opened;
            return opened;
        } finally {
            guard.unlock();
        }
    }

    /** Recreates the folder if it was removed while the peer runs, so that the next run has the same identity. */
    private boolean renewed(Consumer<? super String> storeWarnings) throws IOException {
        FolderLock held = lock;
        if (held == null) {
            lockBeforeWriting();
            return false;
        }
        RemovalWatch watch = folder.watch();
        long nowNs = StoreRuntime.of(folder.root()).nowNs();
        if (!held.isIntact()) {
            folder.create();
            held.renew();
        } else {
            held.requireClaim();
            if (!restoring && !watch.hasMissingFile(nowNs)) {
                return false;
            }
        }
        restoring = true;
        watch.start(nowNs);
        Identity mine;
        guard.lock();
        try {
            mine = identity;
        } finally {
            guard.unlock();
        }
        IdentityFile file = new IdentityFile(folder);
        boolean written = false;
        if (mine != null) {
            written = !file.exists();
            if (written) {
                file.write(mine);
                file.record(mine);
            }
            watch.add(folder.root().resolve(IdentityFile.NAME));
        }
        restoring = false;
        storeWarnings.accept(
                "the state folder " + folder.root()
                        + " was removed while its peer was running, wholly or in part. It has been created again"
                        + (written ? ", with the same secret key" : "")
                        + "; its cached packets and all documents that are not open may be lost. To delete it for good, stop the peer first.");
        return true;
    }

    /** The error that prevented the lock at the start may have been temporary, and another process may have the folder by now. */
    private void lockBeforeWriting() throws IOException {
        try {
            folder.create();
            lock = FolderLock.acquire(folder.root());
        } catch (PeerException inUse) {
            throw new IOException(inUse.getMessage(), inUse);
        } catch (IOException unwritableOrWithoutLocks) {
            // The write that follows reports a folder that is not writable.
        }
    }

    private void storeClosed() {
        guard.lock();
        try {
            store = null;
        } finally {
            guard.unlock();
        }
    }

    public Path path() {
        return folder.root();
    }

    /** Closes the store and releases the folder. */
    @Override
    public void close() {
        FolderStore open;
        guard.lock();
        try {
            open = store;
        } finally {
            guard.unlock();
        }
        if (open != null) {
            open.close();
        }
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException ignored) {
                // The OS releases the lock when the process ends.
            }
        }
    }
}
