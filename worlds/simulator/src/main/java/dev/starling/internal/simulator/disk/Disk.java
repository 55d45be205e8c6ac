package dev.starling.internal.simulator.disk;

import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.time.HostClock;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import dev.starling.peer.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The durability and the faults of one host's disk. */
public final class Disk {
    /** The age at which Linux writes back a dirty page ({@code vm.dirty_expire_centisecs}). */
    static final long WRITEBACK_NS = 30_000_000_000L;

    static final String IMPOSSIBLE_NAME = "<simulated>";

    /** A library that passes this name to the real file system fails, because neither Unix nor Windows can create it. */
    private static final List<String> HOME_PARENT = List.of("dev", "null", IMPOSSIBLE_NAME);

    private final List<String> home = new ArrayList<>(HOME_PARENT);
    final Inode root;
    final World world;
    private final VirtualTime time;
    private final HostClock clock;
    private final RandomGenerator random;
    private final Consumer<String> effects;
    private final DiskFileSystem fileSystem = new DiskFileSystem(this);
    private final BiPredicate<Step, Path> failsStep;
    private final FolderJournal journal;
    private final List<String> lostChanges = new ArrayList<>();
    private long inodes;
    private long steps;
    private int generation;
    private long fullUntilNs;
    /** The fraction of operations that fail, by the time at which that fault ends. */
    private final NavigableMap<Long, Double> failing = new TreeMap<>();

    private long interruptUntilNs;
    private int operationsUntilInterrupt;
    private Runnable interrupt = () -> {};

    /** Creates an empty disk, which reports the name of each effect of a fault to {@code effects}. */
    public Disk(
            String hostName,
            World world,
            VirtualTime time,
            HostClock clock,
            RandomGenerator random,
            Consumer<String> effects,
            BiPredicate<Step, Path> failsStep) {
        this.world = world;
        this.time = time;
        this.clock = clock;
        this.random = random;
        this.effects = effects;
        this.failsStep = failsStep;
        journal = new FolderJournal(time);
        root = newInode(Inode.Type.FOLDER);
        // The agent tells from a file's name whose disk it is on.
        home.add(isReachableByName() ? hostName : "data");
        Inode folder = root;
        for (String name : home) {
            folder = folder.entries.computeIfAbsent(name, absent -> newInode(Inode.Type.FOLDER));
        }
    }

    public Path home() {
        return fileSystem.getPath("/" + String.join("/", home));
    }

    /** Returns whether an agent leads {@code java.io} and file names to this disk. */
    boolean isReachableByName() {
        return time.context().simulatesThreads();
    }

    public void reorder() {
        journal.reorder();
    }

    public void fullUntil(long timeNs) {
        fullUntilNs = Math.max(fullUntilNs, timeNs);
    }

    public void failingUntil(long timeNs, double fraction) {
        failing.merge(timeNs, fraction, Math::max);
    }

    /** After the given number of changes, runs an action before each further one, until the process ends or the time is reached. */
    public void interruptAfter(int operations, long untilNs, Runnable action) {
        operationsUntilInterrupt = operations;
        interruptUntilNs = untilNs;
        interrupt = action;
    }

    /** Invalidates all open files and their locks. After a power loss, it also decides which changes have reached the medium. */
    public void processEnded(boolean powerLoss) {
        generation++;
        interruptUntilNs = 0;
        if (powerLoss) {
            for (String lost : journal.losePower(random)) {
                effects.accept("lost-write");
                lostChanges.add(lost);
            }
            root.walk("", this::losePower);
        }
    }

    private void losePower(String name, Inode inode) {
        List<String> damage = new ArrayList<>();
        inode.data.syncUntil(time.nowNs() - WRITEBACK_NS);
        inode.data.losePower(random, damage::add);
        damage.forEach(effects);
        if (!damage.isEmpty()) {
            lostChanges.add("unsynced data of " + name);
        }
    }

    public List<String> lostChanges() {
        return List.copyOf(lostChanges);
    }

    /** Returns a number that changes when the host's process ends. */
    int generation() {
        return generation;
    }

    @Nullable
    SimProcess caller() {
        return time.context().process();
    }

    boolean isFull() {
        return time.nowNs() < fullUntilNs;
    }

    Inode newInode(Inode.Type type) {
        return new Inode(++inodes, type, now());
    }

    private FileTime now() {
        return FileTime.fromMillis(clock.epochMs(time.epochMs()));
    }

    /** Begins a query of a file's existence or attributes. It fails only as a single step, because the kernel caches what it needs. */
    void beginQuery(Path path) throws IOException {
        if (failsOnce(Step.READ, path)) {
            effects.accept("disk-error");
            throw error(path, "Input/output error");
        }
    }

    /** The runs of one seed would all lose the same writes at a later power cut, so the failed step also shifts the random stream. */
    private boolean failsOnce(Step step, Path path) {
        steps++;
        boolean fails = failsStep.test(step, path);
        for (long draws = fails ? steps : 0; draws > 0; draws--) {
            var unused = random.nextLong();
        }
        return fails;
    }

    void beginRead(Path path) throws IOException {
        begin(Step.READ, path);
    }

    /** Begins an operation on the medium. Faults affect only processes, so that a test can always inspect and prepare the disk. */
    private void begin(Step step, Path path) throws IOException {
        boolean failsOnce = failsOnce(step, path);
        time.context().checkThread();
        SimProcess caller = caller();
        if (caller != null && caller.crashed()) {
            throw error(path, "The process has crashed");
        }
        failing.headMap(time.nowNs(), true).clear();
        if (failsOnce
                || (caller != null && !failing.isEmpty() && random.nextDouble() < Collections.max(failing.values()))) {
            effects.accept("disk-error");
            throw error(path, "Input/output error");
        }
    }

    void beginChange(Path path) throws IOException {
        begin(Step.DISK, path);
        if (time.nowNs() < interruptUntilNs && operationsUntilInterrupt-- <= 0) {
            interrupt.run();
        }
    }

    void requireSpace(Path path) throws IOException {
        if (isFull() && caller() != null) {
            effects.accept("disk-full");
            throw error(path, "No space left on device");
        }
    }

    /** Writes to a file and returns the number of bytes. A full disk still has room in the file's last block. */
    int write(Path path, Inode file, ByteBuffer from, long position) throws IOException {
        beginChange(path);
        if (position > FileData.BYTES_MAX - from.remaining()) {
            throw error(path, "File too large; a simulated file holds at most 1 GiB");
        }
        int count = from.remaining();
        if (isFull() && count > 0) {
            long room = Math.ceilDiv(file.data.size(), DiskFileStore.BLOCK_BYTES) * (long) DiskFileStore.BLOCK_BYTES
                    - position;
            if (room <= 0) {
                requireSpace(path);
            } else {
                count = (int) Math.min(count, room);
            }
        }
        byte[] bytes = new byte[count];
        from.get(bytes);
        file.data.write(time.nowNs(), (int) position, bytes);
        file.modified = now();
        return count;
    }

    void truncate(Path path, Inode file, long size) throws IOException {
        if (size < file.data.size()) {
            beginChange(path);
            file.data.truncate(time.nowNs(), (int) size);
            file.modified = now();
        }
    }

    void sync(Path path, Inode inode) throws IOException {
        try {
            beginChange(path);
        } catch (IOException failure) {
            inode.data.failWriteback(time.nowNs());
            throw failure;
        }
        inode.data.syncUntil(Long.MAX_VALUE);
        journal.sync(inode);
    }

    /** Sets or removes a folder's entry. */
    void setEntry(Inode folder, String name, @Nullable Inode inode) {
        journal.append(
                (inode == null ? "the deletion of " : "the creation of ") + name,
                List.of(new FolderJournal.Name(folder, name)),
                replace(folder, name, inode));
    }

    /** Moves an entry in one transaction. */
    void rename(Inode fromFolder, String fromName, Inode toFolder, String toName) {
        Runnable restoreTarget = replace(toFolder, toName, fromFolder.entries.get(fromName));
        Runnable restoreSource = replace(fromFolder, fromName, null);
        journal.append(
                "the rename of " + fromName + " to " + toName,
                List.of(new FolderJournal.Name(fromFolder, fromName), new FolderJournal.Name(toFolder, toName)),
                () -> {
                    restoreSource.run();
                    restoreTarget.run();
                });
    }

    /** Changes an entry as part of the next transaction, and returns the action that undoes it. */
    private Runnable replace(Inode folder, String name, @Nullable Inode inode) {
        Inode before = inode == null ? folder.entries.remove(name) : folder.entries.put(name, inode);
        folder.modified = now();
        folder.journalPosition = journal.nextPosition();
        if (inode != null && inode.journalPosition == 0) {
            inode.journalPosition = folder.journalPosition;
        }
        return before == null ? () -> folder.entries.remove(name) : () -> folder.entries.put(name, before);
    }

    static FileSystemException error(Path path, String reason) {
        return new FileSystemException(path.toString(), null, reason);
    }

    static UnsupportedOperationException unsupported(String what) {
        return new UnsupportedOperationException("the simulated disk does not support " + what);
    }
}
