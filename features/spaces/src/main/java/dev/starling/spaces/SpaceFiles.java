package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.host.store.MemoryFolder;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Copy;
import dev.starling.internal.spaces.files.Inventory;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.internal.spaces.files.Supply.Answer;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Session;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Connects the files of a space with its replica: pins decide what is kept, and members who may fetch. The space's lock guards its fields.
 * Its methods take that lock, and do not block, unless they say otherwise.
 */
final class SpaceFiles {
    /** Without a disk, a space's files may take this part of the heap. */
    private static final int HEAP_PARTS = 8;

    /** A file in memory is one array. */
    private static final long MEMORY_BYTES_MAX = 1 << 30;

    private static final long RETRY_NS = 10 * Nanos.SECOND;

    /** The members from which a file may be fetched, each list with the keepers first. */
    record Sources(List<Bytes> linked, List<Bytes> others) {}

    final SpaceDriver driver;
    final FileStore store;
    final FileServer server;
    final FileSupplier supplier;
    /** Guards itself and all downloads. No other lock of the space is taken under it. */
    final Map<StoredFile, Download> downloads = new HashMap<>();

    private final Replica replica;
    private final Inventory inventory = new Inventory();

    private final long memoryBytesMax;
    private final Set<Answer> refusals = EnumSet.noneOf(Answer.class);
    /** A late commit may pin one of these again. The neighbours whose pin has never left would not offer it before their next session. */
    private final Map<Pin, Boolean> erased = BoundedMap.fifo(4096);

    private boolean started;
    private boolean journalIntact = true;
    private boolean fetchingAll;
    private boolean tidying;
    private boolean reportedDamage;
    private long retryNs;
    private long prunings;
    private long resets;
    /** No file is erased until a neighbour has confirmed this mark. */
    private long erasingMark;

    private volatile boolean deleted;

    /** Opens the peer's store, which may block. */
    SpaceFiles(SpaceDriver driver) {
        this.driver = driver;

        replica = driver.replica;
        String storeName = SpaceStore.nameOf(replica);
        LogFolder folder = driver.host()
                .store()
                .map(present -> InternalProtocolStore.of(present.protocolStore(storeName))
                        .files())
                .orElseGet(MemoryFolder::new);
        long heapBytes = InternalHost.of(driver.host()).budgets().heapBytes();
        memoryBytesMax =
                folder instanceof MemoryFolder ? Math.min(MEMORY_BYTES_MAX, heapBytes / HEAP_PARTS) : Long.MAX_VALUE;
        store = new FileStore(this, folder);
        server = new FileServer(this);
        supplier = new FileSupplier(this, inventory);
    }

    /** Keeps all files in this run, because the replica may lack commits that refer to them. Call it before {@link #start}. */
    void distrustJournal() {
        journalIntact = false;
    }

    /** Lists the folder, which blocks. */
    void start() {
        try {
            store.load();
        } catch (PeerException unreadable) {
            driver.report("lacks its files until a further attempt succeeds: " + unreadable.getMessage());
        }
        driver.change(() -> started = true);
        Linger linger = InternalHost.of(driver.host()).linger();
        linger.add(this, "file", " of a space", supplier.new Backlog());
        driver.onEnd(() -> linger.remove(this));
    }

    // ---- the driver's hooks

    /** Follows the replica's pins. The caller holds the lock. */
    void settle() {
        if (prunings != replica.feeds().prunings()) {
            prunings = replica.feeds().prunings();
            askForRefused();
        }
        // After a load or an undone compaction, commits may be missing. Files without a pin then count as leftovers.
        boolean releasing = started && resets == replica.feeds().resets();
        resets = replica.feeds().resets();
        boolean released = false;
        for (Pin pin : replica.feeds().pins().takeChanged()) {
            if (replica.feeds().pins().contains(pin)) {
                onPinned(pin, /* isNew= */ started);
                if (erased.remove(pin) != null) {
                    supplier.askAgain();
                }
            } else if (releasing) {
                inventory.onUnpinned(pin, replica.version());
                supplier.remove(pin);
                released = true;
            }
        }
        if (released && !driver.links.linked().isEmpty()) {
            // Commits that refer to these files again may follow the compaction in the same session.
            erasingMark = replica.raiseMark();
        }
    }

    private void onPinned(Pin pin, boolean isNew) {
        inventory.onPinned(pin, replica.mark());
        inventory.findPinned(pin).ifPresent(file -> supplier.add(file, isNew));
    }

    /** Starts what is due, and returns the time of the next step. The caller does not hold the lock. */
    long step(long nowNs) {
        List<Runnable> tasks = new ArrayList<>();
        long deadlineNs = driver.read(
                () -> Math.min(planTidying(nowNs, tasks), store.isLoaded() ? supplier.step(nowNs, tasks) : Env.NEVER));
        tasks.forEach(task -> driver.host().spawn("space files", task));
        return deadlineNs;
    }

    private long planTidying(long nowNs, List<Runnable> tasks) {
        if (tidying || deleted || nowNs < retryNs) {
            return tidying || deleted ? Env.NEVER : retryNs;
        }
        if (inventory.hasLeftovers() && replica.seat().isPresent()) {
            Set<Bytes> heard = new HashSet<>(driver.links.holders(0));
            boolean any = !heard.isEmpty();
            heard.add(replica.identity().publicKey());
            boolean all = replica.roster().seats().stream().allMatch(seat -> heard.contains(seat.device()));
            if (any || all) {
                inventory.releaseLeftovers(all, today(), replica.version());
            }
        }
        List<Pin> due = inventory.erasable(this::mayErase);
        if (!due.isEmpty() || !store.isLoaded()) {
            tidying = true;
            tasks.add(() -> tidy(due));
        }
        return Env.NEVER;
    }

    private boolean mayErase(long version) {
        return journalIntact
                && replica.isDurable(version)
                && driver.links.confirmedMark() >= erasingMark
                && replica.sessions().stream()
                        .filter(Session::isEstablished)
                        .allMatch(session -> session.confirmedMark() >= erasingMark);
    }

    private void tidy(List<Pin> due) {
        boolean done = false;
        try {
            store.load();
            store.erase(
                    due,
                    pin -> driver.read(() -> {
                        driver.flush();
                        boolean erasable = !driver.hasEnded() && inventory.isErasable(pin, this::mayErase);
                        if (erasable) {
                            erased.put(pin, true);
                        }
                        return erasable;
                    }));
            done = true;
        } catch (IOException | PeerException failed) {
            // The next attempt follows after a pause.
        }
        long pauseNs = done ? 0 : RETRY_NS;
        driver.change(() -> {
            tidying = false;
            retryNs = driver.nowNs() + pauseNs;
            askForRefused();
        });
    }

    private void askForRefused() {
        if (!refusals.isEmpty()) {
            refusals.clear();
            supplier.askAgain();
        }
    }

    /** Removes all files, and blocks until that is durable. */
    void delete() {
        deleted = true;
        try {
            store.deleteAll();
        } catch (IOException failed) {
            throw store.failure("the space is not deleted, because some of its files cannot be removed", failed);
        }
    }

    // ---- the inventory

    /** Takes the folder's content, and returns the files that no pin names. */
    List<Pin> onListed(List<Copy> copies, ToLongFunction<Pin> firstSeenDay) {
        List<Pin> leftovers = new ArrayList<>();
        driver.change(() -> {
            for (Copy copy : copies) {
                inventory.put(copy);
                if (replica.feeds().pins().contains(copy.pin())) {
                    inventory.onPinned(copy.pin(), 0);
                } else if (journalIntact) {
                    inventory.addLeftover(copy.pin(), firstSeenDay.applyAsLong(copy.pin()));
                    leftovers.add(copy.pin());
                }
            }
        });
        return leftovers;
    }

    long today() {
        return Duration.ofMillis(driver.host().eventLoop().epochMs()).toDays();
    }

    /** Adds a copy if it fits. */
    void add(Copy copy) {
        driver.change(() -> {
            requireRoomFor(copy.pin());
            put(copy);
        });
    }

    void update(Copy copy) {
        driver.change(() -> put(copy));
    }

    private void put(Copy copy) {
        inventory.put(copy);
        if (!copy.complete()) {
            supplier.withhold(copy.pin());
        }
        if (replica.feeds().pins().contains(copy.pin())) {
            onPinned(copy.pin(), /* isNew= */ false);
        }
    }

    void remove(Pin pin) {
        driver.change(() -> {
            inventory.remove(pin);
            supplier.withhold(pin);
        });
    }

    void onDamage() {
        driver.change(() -> {
            supplier.askAgain();
            if (!reportedDamage) {
                reportedDamage = true;
                driver.report("has a file that was damaged in the store, and fetches it again if a member has it. Check"
                        + " the disk");
            }
        });
    }

    Optional<Copy> find(Pin pin) {
        return driver.read(() -> inventory.find(pin));
    }

    boolean isComplete(Pin pin) {
        return driver.read(() -> !deleted && inventory.isComplete(pin));
    }

    boolean isPinned(Pin pin) {
        return driver.read(() -> replica.feeds().pins().contains(pin));
    }

    void claim(Pin pin) {
        var unused = driver.read(() -> inventory.claim(pin));
    }

    long storedBytes() {
        return driver.read(() -> deleted ? 0 : inventory.bytes());
    }

    // ---- limits and rights

    void requireOpen() {
        driver.requireOpen();
        if (deleted) {
            throw new PeerException(PeerException.Code.CLOSED, "the space is being deleted");
        }
    }

    void requireRoomFor(Pin pin) {
        if (find(pin).isEmpty()) {
            requireFree(new Layout(pin).storedBytes());
        }
    }

    /** Throws if a new file that has this size so far cannot be added. */
    void requireRoom(long size) {
        if (size > Layout.SIZE_MAX) {
            throw new PeerException(PeerException.Code.TOO_LARGE, "a file in a space has at most 4 TiB; split it");
        }
        requireFree(size);
    }

    private void requireFree(long bytes) {
        requireOpen();
        long commitBytes = driver.read(replica::bytes);
        long needed = storedBytes() + bytes;
        if (needed > memoryBytesMax) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "the files of the space would exceed the " + memoryBytesMax + " bytes that they may take in memory;"
                            + " give the peer a state folder (PeerOptions.store)");
        }
        if (needed > driver.quota() - commitBytes) {
            throw new PeerException(
                    PeerException.Code.TOO_LARGE,
                    "the files of the space would exceed its quota of " + driver.quota()
                            + " bytes; raise that, or delete files");
        }
    }

    void requireWriter() {
        requireOpen();
        driver.requireRead();
        if (driver.read(replica::seat)
                .filter(seat -> seat.role().includes(Role.WRITER))
                .isEmpty()) {
            throw new IllegalStateException("this device may not add files to the space; ask an administrator for "
                    + (isMember() ? "the role of a writer" : "a new invitation"));
        }
    }

    boolean isMember() {
        return driver.read(replica::seat).isPresent();
    }

    /** The caller holds the lock. */
    boolean isKeeper(Bytes device) {
        return replica.roster()
                .seatOf(device)
                .filter(seat -> seat.role() == Role.KEEPER)
                .isPresent();
    }

    Sources sources() {
        return driver.read(() -> {
            Set<Bytes> linked = driver.links.linked();
            Sources sources = new Sources(new ArrayList<>(), new ArrayList<>());
            replica.roster().seats().stream()
                    .sorted(Comparator.comparing(seat -> seat.role() != Role.KEEPER))
                    .map(Roster.Seat::device)
                    .filter(device -> !device.equals(replica.identity().publicKey())
                            && replica.seat().isPresent())
                    .distinct()
                    .forEach(device -> (linked.contains(device) ? sources.linked() : sources.others()).add(device));
            return sources;
        });
    }

    // ---- collecting

    void fetchAll(boolean enabled) {
        driver.change(() -> {
            if (enabled && !fetchingAll) {
                supplier.askAgain();
            }
            fetchingAll = enabled;
        });
    }

    /** Returns whether this device holds all files. The caller holds the lock. */
    boolean collects() {
        return fetchingAll || isKeeper(replica.identity().publicKey());
    }

    /** Returns the pinned files that are not complete here, or empty if this device does not collect. */
    Optional<List<Pin>> lacking() {
        return driver.read(() -> collects()
                ? Optional.of(replica.feeds().pins().all().stream()
                        .filter(pin -> !inventory.isComplete(pin))
                        .toList())
                : Optional.empty());
    }

    /** Reports once that this collector cannot take a file. */
    void onRefused(Answer answer, PeerException reason) {
        driver.change(() -> {
            if (answer != Answer.FAILED && refusals.add(answer)) {
                driver.report("lacks a file on this device: " + reason.getMessage());
            }
        });
    }
}
