package dev.starling.internal.host.serving;

import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delays a close while one peer has data that no other peer holds, like {@code SO_LINGER}, and logs the data that it abandons.
 * Each feature registers a {@link Backlog} under the object that owns the data, such as a topic. This class is thread-safe.
 */
public final class Linger {
    /** Data that no other peer is known to hold. Its methods are called on any thread, and must not block. */
    public interface Backlog {
        /** Returns the number of items. */
        long size();

        /** Returns the number of steps that the items still need. A wait continues while it falls. */
        default long remainingSteps() {
            return size();
        }

        /** Sends the items or requests their confirmation, and returns false if waiting cannot help. It is called repeatedly. */
        boolean flush();

        /** Makes the items durable if they can be sent after a restart, and returns whether that is in progress. It is called repeatedly. */
        default boolean store() {
            return false;
        }

        /** Returns the number of items that a close would lose. */
        default long unstoredSize() {
            return size();
        }

        /** Returns the failure of a close that would lose items on whose delivery or storage the application relies. */
        default Optional<PeerException> loss() {
            return Optional.empty();
        }
    }

    private record Entry(String item, String place, Backlog backlog) {}

    /** The longest wait without progress. It includes joining the network from behind a NAT. */
    private static final Duration STALL = Duration.ofSeconds(5);

    private static final Duration LONGEST = Duration.ofSeconds(30);

    /** The most entries that one backlog adds to a {@link DrainReport}. The log has the exact number. */
    private static final int REPORTED_MAX = 65_536;

    private static final Duration POLL = Duration.ofMillis(20);

    private final BooleanSupplier mayBlock;
    private final Consumer<Duration> sleep;
    private final ProblemLog log;
    private final BooleanSupplier futile;
    /** In order of registration, so that a simulation flushes in the same order each time. */
    private final Map<Object, Entry> entries = new LinkedHashMap<>();

    private volatile boolean disabled;
    /** The first loss of a backlog, which the close of the peer throws. */
    private final AtomicReference<@Nullable PeerException> loss = new AtomicReference<>();

    /** @param futile tests whether the deadline of a drain has passed, or the peer has neither a neighbour nor a means to find one */
    public Linger(BooleanSupplier mayBlock, Consumer<Duration> sleep, ProblemLog log, BooleanSupplier futile) {
        this.mayBlock = mayBlock;
        this.sleep = sleep;
        this.log = log;
        this.futile = futile;
    }

    /** Returns an instance for a host without a peer, which neither waits nor logs. */
    public static Linger detached() {
        return new Linger(() -> false, time -> {}, ProblemLog.silent(), () -> true);
    }

    /** Returns whether the calling thread may wait for a backlog, which an event loop must not. */
    public boolean mayWait() {
        return mayBlock.getAsBoolean();
    }

    /** Ends all current and future waits. */
    public void disable() {
        disabled = true;
    }

    /**
     * Registers the backlog of an owner.
     *
     * @param item the noun for one item, such as "topic message"
     * @param place the text that follows that noun in the log, or an empty string
     */
    public synchronized void add(Object owner, String item, String place, Backlog backlog) {
        entries.put(owner, new Entry(item, place, backlog));
    }

    /** Forgets an owner's backlog without a report, because its data is delivered or has no value after a close. */
    public synchronized void remove(Object owner) {
        entries.remove(owner);
    }

    /** Blocks until the backlogs of these owners are empty, or make no progress. */
    public void await(Collection<?> owners) {
        poll(List.of(this), linger -> owners, STALL, LONGEST);
    }

    /** Forgets the backlogs of these owners, and logs and returns the items that are lost with them. */
    public List<CutOff> abandon(Collection<?> owners) {
        List<Entry> removed;
        synchronized (this) {
            removed = entriesOf(owners);
            owners.forEach(entries::remove);
        }
        List<CutOff> items = new ArrayList<>();
        for (Entry entry : removed) {
            entry.backlog.loss().ifPresent(lost -> loss.compareAndSet(null, lost));
            long size = entry.backlog.unstoredSize();
            if (size > 0) {
                items.addAll(Collections.nCopies(
                        (int) Math.min(size, REPORTED_MAX), new CutOff(entry.item, Optional.empty(), true)));
                log.warn("closed with " + size + " " + entry.item + (size == 1 ? "" : "s") + entry.place
                        + " that no other peer has confirmed; check that another peer is reachable before closing");
            }
        }
        return items;
    }

    /** Waits for the backlogs of all peers at the same time, abandons the rest, and runs {@code close} even if the wait fails. */
    public static void thenClose(Collection<? extends DrainablePeer> peers, Runnable close) {
        try {
            finish(peers, STALL, LONGEST);
        } finally {
            close.run();
        }
    }

    /**
     * Like {@link #thenClose}, for an application's call of {@code close}.
     *
     * @throws PeerException after the close, if a backlog has reported a {@linkplain Backlog#loss loss}
     */
    public static void thenCloseOrFail(Collection<? extends DrainablePeer> peers, Runnable close) {
        List<Linger> all = ofAll(peers);
        Optional<PeerException> loss;
        try {
            poll(all, Linger::owners, STALL, LONGEST);
            // An exception on an event loop would not reach the application, so only the log reports such a loss.
            List<Linger> reporting =
                    all.stream().filter(one -> !one.disabled && one.mayWait()).toList();
            abandonAll(all);
            loss = reporting.stream()
                    .flatMap(one -> Stream.ofNullable(one.loss.get()))
                    .findFirst();
        } finally {
            close.run();
        }
        if (loss.isPresent()) {
            throw loss.get();
        }
    }

    /** Waits for the backlogs of all peers until the timeout, and abandons the rest. */
    static DrainReport finish(Collection<? extends DrainablePeer> peers, Duration timeout) {
        return finish(peers, timeout, timeout);
    }

    private static DrainReport finish(Collection<? extends DrainablePeer> peers, Duration stall, Duration longest) {
        List<Linger> all = ofAll(peers);
        poll(all, Linger::owners, stall, longest);
        return abandonAll(all);
    }

    private static DrainReport abandonAll(List<Linger> all) {
        List<CutOff> abandoned = new ArrayList<>();
        for (Linger linger : all) {
            linger.disable();
            abandoned.addAll(linger.abandon(linger.owners()));
        }
        return new DrainReport(abandoned, 0);
    }

    private static void poll(
            List<Linger> all, Function<Linger, Collection<?>> owners, Duration stall, Duration longest) {
        if (!all.stream().allMatch(linger -> linger.mayBlock.getAsBoolean())) {
            return;
        }
        long fewest = Long.MAX_VALUE;
        Duration stalled = Duration.ZERO;
        for (Duration left = longest; left.isPositive(); left = left.minus(POLL)) {
            List<Linger> busy = all.stream()
                    .filter(linger -> linger.flush(owners.apply(linger)))
                    .toList();
            long steps = all.stream()
                    .flatMap(linger -> linger.entriesOf(owners.apply(linger)).stream())
                    .mapToLong(entry -> entry.backlog.remainingSteps())
                    .sum();
            stalled = steps < fewest ? Duration.ZERO : stalled.plus(POLL);
            fewest = Math.min(fewest, steps);
            // The wait points of a closed peer no longer wait, so each pause uses a peer that is still busy.
            if (busy.isEmpty()
                    || stalled.compareTo(stall) >= 0
                    || !busy.getFirst().pause()) {
                return;
            }
        }
    }

    private static List<Linger> ofAll(Collection<? extends DrainablePeer> peers) {
        return peers.stream().map(DrainablePeer::linger).toList();
    }

    private synchronized List<Object> owners() {
        return List.copyOf(entries.keySet());
    }

    private synchronized List<Entry> entriesOf(Collection<?> owners) {
        return owners.stream().map(entries::get).filter(Objects::nonNull).toList();
    }

    /** Flushes the backlogs that have items, and returns whether one of them is worth waiting for. */
    private boolean flush(Collection<?> owners) {
        boolean busy = false;
        for (Entry entry : entriesOf(owners)) {
            if (!disabled && entry.backlog.size() > 0) {
                busy |= entry.backlog.store();
                busy |= !futile.getAsBoolean() && entry.backlog.flush();
            }
        }
        return busy;
    }

    /** Returns false if the thread is interrupted or the peer has closed. */
    private boolean pause() {
        try {
            sleep.accept(POLL);
            return true;
        } catch (PeerException interruptedOrClosed) {
            return false;
        }
    }
}
