package dev.starling.internal.host.serving;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The work in progress of a peer or of one handler, for which a {@link Drain} waits. This class is thread-safe. */
public final class InFlight {
    /** The interval at which a drain checks for work that has become idle. */
    private static final Duration POLL = Duration.ofMillis(250);

    private static final Duration LONGEST = Duration.ofDays(3650);

    private static final CutOff OPERATION = new CutOff("asynchronous operation", Optional.empty(), true);

    private final Supplier<Pending<Boolean>> signals;
    private final LongSupplier clockNs;
    private final @Nullable InFlight parent;
    /** In order of arrival, so that a simulation aborts the work in the same order each time. */
    private final Set<Work> running = new LinkedHashSet<>();
    /** The asynchronous operations whose threads have started. */
    private final Map<Thread, Work> operations = new HashMap<>();

    private volatile Set<String> sessions = Set.of(PingResponder.PROTOCOL);
    private DrainReport report = DrainReport.CLEAN;
    private @Nullable Pending<Boolean> nextChange;
    private volatile Set<PeerId> drainedTogether = Set.of();
    private volatile long deadlineNs;
    private volatile boolean draining;
    private volatile boolean closed;

    /**
     * Creates the work of a peer.
     *
     * @param signals creates results for which a thread can wait in the peer's world
     */
    public InFlight(Supplier<Pending<Boolean>> signals, LongSupplier clockNs) {
        this(signals, clockNs, null);
    }

    private InFlight(Supplier<Pending<Boolean>> signals, LongSupplier clockNs, @Nullable InFlight parent) {
        this.signals = signals;
        this.clockNs = clockNs;
        this.parent = parent;
    }

    /** Returns a new instance for a part of this peer, which counts as closed once the peer has closed. */
    public InFlight newPart() {
        return new InFlight(signals, clockNs, this);
    }

    private boolean isClosed() {
        return closed || (parent != null && parent.closed);
    }

    /** One piece of work, which lasts until it is closed. */
    public final class Work implements AutoCloseable {
        private final @Nullable Supplier<CutOff> description;
        private final Runnable abort;
        private volatile BooleanSupplier idle = () -> false;
        private volatile @Nullable Thread thread;
        /** The result of an asynchronous operation, or null for other work. */
        private @Nullable Pending<?> result;
        /** The stream that this work is, or that an operation has opened last. */
        private @Nullable Stream stream;

        private Work(@Nullable Supplier<CutOff> description, Runnable abort) {
            this.description = description;
            this.abort = abort;
        }

        /** While the condition holds, a drain neither waits for this work nor reports it. The condition must not take locks. */
        public Work idleWhile(BooleanSupplier condition) {
            idle = condition;
            return this;
        }

        /** Marks the calling thread as the one that does this work, so that a drain on that thread does not wait for it. */
        public Work onThisThread() {
            thread = Thread.currentThread();
            synchronized (InFlight.this) {
                if (result != null) {
                    operations.put(Thread.currentThread(), this);
                }
            }
            return this;
        }

        @Override
        public void close() {
            synchronized (InFlight.this) {
                running.remove(this);
                operations.remove(thread, this);
            }
            if (draining) {
                signal();
            }
        }
    }

    /**
     * Begins work that a remote party has requested, or returns null if a drain has begun.
     *
     * @param abort ends the work without blocking
     */
    public synchronized @Nullable Work admit(CutOff description, Runnable abort) {
        return draining ? null : begin(description, abort);
    }

    /** Begins work even during a drain, because admitted work may depend on it. */
    public synchronized Work begin(CutOff description, Runnable abort) {
        return add(new Work(() -> description, abort));
    }

    /** Begins work for which a drain waits, but which it does not report, because a stream stands for it or its caller gets an exception. */
    public synchronized Work hold() {
        return add(new Work(null, () -> {}));
    }

    /** Like {@link #hold()}, for the work around a stream. It is idle if the stream's protocol is {@linkplain #ignore ignored}. */
    public Work hold(String protocol) {
        return hold().idleWhile(() -> isSession(protocol));
    }

    /** Begins an asynchronous operation. A drain reports it unless its result is done, or a reported stream stands for it. */
    public synchronized Work operation(Pending<?> result) {
        Work work = begin(OPERATION, () -> {});
        work.result = result;
        return work;
    }

    /** Records that a stream stands for the calling thread's operation, if there is one, and returns the stream. */
    public synchronized Stream claim(Stream stream) {
        Work operation = operations.get(Thread.currentThread());
        if (operation != null) {
            operation.stream = stream;
        }
        return stream;
    }

    private Work add(Work work) {
        running.add(work);
        return work;
    }

    /** Tracks a stream that this peer has opened, until the stream ends or is closed. */
    public Work opened(Stream stream, OutgoingMessage message) {
        Work work;
        synchronized (this) {
            work = add(new Work(() -> describe(stream, message.protocolOr(stream.protocol()), true), stream::reset));
            work.stream = stream;
        }
        message.onStreamEnd(work::close);
        return work;
    }

    static CutOff describe(Stream stream, String protocol, boolean outbound) {
        return new CutOff(protocol, Optional.of(stream.connection().remote()), outbound);
    }

    /** Declares that a protocol keeps its streams open for as long as the peer runs. They always count as idle. */
    public synchronized void ignore(String protocol) {
        Set<String> all = new HashSet<>(sessions);
        all.add(protocol);
        sessions = all;
    }

    public boolean isDraining() {
        return draining;
    }

    /** Returns whether another peer is part of the same drain, which then waits for that peer's own work. */
    public boolean drainsWith(PeerId other) {
        return drainedTogether.contains(other);
    }

    /** Returns the time until the deadline of a drain, which may be negative, or empty if no drain has begun. */
    public Optional<Duration> remaining() {
        return draining ? Optional.of(Duration.ofNanos(deadlineNs - clockNs.getAsLong())) : Optional.empty();
    }

    /** Records a loss that has occurred while the owner was closing. */
    public synchronized void report(CutOff loss) {
        report = report.plus(new DrainReport(List.of(loss), 0));
    }

    /** Records written data that has been lost. It belongs to the report only if a drain has begun. */
    public synchronized void undelivered(long bytes) {
        if (draining) {
            report = new DrainReport(report.cutOff(), report.undeliveredBytes() + bytes);
        }
    }

    /** Records that the owner has closed, which ends all waits. */
    public void closed() {
        closed = true;
        signal();
    }

    // ---- for Drain

    void drainWith(Set<PeerId> peers) {
        drainedTogether = peers;
    }

    /** Stops admitting work. Returns false if another drain has begun, and then keeps the earlier of the two deadlines. */
    boolean startDrain(Duration timeout) {
        long timeoutNs = timeout.isNegative() ? 0 : (timeout.compareTo(LONGEST) < 0 ? timeout : LONGEST).toNanos();
        boolean first;
        synchronized (this) {
            first = !draining;
            long atNs = clockNs.getAsLong() + timeoutNs;
            deadlineNs = first ? atNs : Math.min(deadlineNs, atNs);
            draining = true;
        }
        signal();
        return first;
    }

    /** Returns whether the calling thread has nothing more to wait for. */
    synchronized boolean isSettled() {
        return isClosed()
                || clockNs.getAsLong() >= deadlineNs
                || running.stream().noneMatch(this::isAwaited);
    }

    private boolean isAwaited(Work work) {
        return !Thread.currentThread().equals(work.thread)
                && (work.description == null
                        || !isSession(work.description.get().protocol()))
                && !work.idle.getAsBoolean();
    }

    private boolean isSession(String protocol) {
        return sessions.contains(protocol) || (parent != null && parent.isSession(protocol));
    }

    void awaitSettled() {
        await(this::isSettled, Duration.ZERO);
    }

    /** Blocks until the owner has closed, or until {@code margin} after the deadline. */
    void awaitClosed(Duration margin) {
        await(this::isClosed, margin);
    }

    private void await(BooleanSupplier done, Duration margin) {
        while (true) {
            // Registering before the check means that no signal is lost.
            Pending<Boolean> change = nextChange();
            long leftNs = deadlineNs + margin.toNanos() - clockNs.getAsLong();
            if (done.getAsBoolean() || leftNs <= 0) {
                return;
            }
            change.await(Duration.ofNanos(Math.min(POLL.toNanos(), leftNs)));
        }
    }

    private synchronized Pending<Boolean> nextChange() {
        if (nextChange == null) {
            nextChange = signals.get();
        }
        return nextChange;
    }

    private void signal() {
        Pending<Boolean> awaited;
        synchronized (this) {
            awaited = nextChange;
            nextChange = null;
        }
        if (awaited != null) {
            awaited.complete(true);
        }
    }

    /** Aborts the unfinished work and adds it to the report. */
    void cutOff() {
        List<Work> unfinished;
        synchronized (this) {
            unfinished = running.stream()
                    .filter(work -> !isClosed() && isAwaited(work))
                    .toList();
            List<CutOff> all = new ArrayList<>(report.cutOff());
            Set<@Nullable Stream> streams = new HashSet<>();
            unfinished.stream()
                    .filter(work -> work.result == null && work.stream != null)
                    .forEach(work -> streams.add(work.stream));
            for (Work work : unfinished) {
                running.remove(work);
                boolean redundant = work.result != null && (work.result.isDone() || streams.contains(work.stream));
                if (work.description != null && !redundant) {
                    all.add(work.description.get());
                }
            }
            report = new DrainReport(all, report.undeliveredBytes());
        }
        unfinished.forEach(work -> work.abort.run());
    }

    synchronized DrainReport report() {
        return report;
    }
}
