package dev.starling.resumable;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.host.flow.StreamUsage;
import dev.starling.internal.host.libp2p.StreamExceptions;
import dev.starling.internal.host.libp2p.stream.InFlightWrites;
import dev.starling.internal.host.libp2p.stream.ReceiveBuffer;
import dev.starling.internal.host.spi.ApplicationStream;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.internal.libp2p.resume.ResumeInput;
import dev.starling.internal.libp2p.resume.ResumeMachine;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.resumable.ResumableStream.State;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The application's side of a resumable stream: its buffers and its blocking calls. Its {@link StreamDriver} is the lock for both
 * objects. Blocked threads are woken after that lock is released.
 */
final class ResumingStream implements ResumableStream, ApplicationStream, StreamDriver.Application {
    private static final Duration FOREVER = Duration.ofDays(3650);
    private static final int READ_MAX = 64 << 10;
    /** A blocked reader is woken when this many bytes have arrived, or after the event loop's current batch. */
    private static final int WAKE_READER_BYTES = 256 << 10;
    /** A blocked writer is woken only for this much room. */
    private static final int WAKE_WRITER_BYTES = 128 << 10;
    /** The lock is released after a copy of this size, so that the event loop does not wait. */
    private static final int COPY_BYTES_MAX = 64 << 10;
    /** A write copies more at once, because each of its steps wakes the event loop. */
    private static final int APPEND_BYTES_MAX = 256 << 10;
    /** The time for which a closed stream waits for the other side's FIN, as in yamux. */
    private static final long LINGER_NS = 60 * SECOND;

    final StreamKey key;
    final StreamDriver driver;
    private final ResumeService service;
    private final String protocol;
    private final WaitPoint readable;
    private final WaitPoint writable;
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private volatile Duration timeout = FOREVER;
    private volatile BooleanSupplier allowed = () -> true;
    private volatile @Nullable ResumptionHold hold;
    private volatile State state = State.CONNECTED;

    private final ReceiveBuffer in = new ReceiveBuffer();
    private final ReplayBuffer out;
    private final ByteBudget.Lease window;
    private final ByteBudget.Backlog backlog;
    private final InFlightWrites writes = new InFlightWrites();
    private long readBytes;
    private long acknowledgedBytes;
    private int unsignalledBytes;
    private boolean wakeReader;
    private boolean wakeWriter;
    /** The room for which a writer waits, or 0. */
    private int awaitedRoom;

    private boolean finished;
    private boolean readClosed;
    private boolean writeClosed;
    /** Whether the application has closed its sending half before any failure. */
    private boolean finishedWriting;

    private @Nullable PeerException failure;

    // The host's event loop owns the following fields, and calls the listeners in order.
    private final List<Consumer<? super State>> listeners = new ArrayList<>(0);
    private State reportedState = State.CONNECTED;

    /** Creates a stream. The caller then passes its first carrier to {@link StreamDriver#attach} or {@link #adopt}. */
    ResumingStream(ResumeService service, StreamKey key, String protocol, long timeoutNs, Carrier first) {
        this.service = service;
        this.key = key;
        this.protocol = protocol;
        readable = service.carrierHost().waitPoint();
        writable = service.carrierHost().waitPoint();
        HeapBudgets budgets = service.budgets();
        out = new ReplayBuffer(budgets.get(HeapBudgets.Use.BUFFERS));
        window = budgets.get(HeapBudgets.Use.WINDOWS).lease();
        backlog = service.backlogs.backlog(this, () -> service.loop().execute(this::evict));
        int windowBytesMax = service.carrierHost().yamux().windows().bytesMax();
        ResumeMachine machine = new ResumeMachine(key.opener(), key.id(), timeoutNs, windowBytesMax, window::resize);
        driver = new StreamDriver(service, machine, first, protocol, this);
    }

    /** Handles the first frame of an inbound carrier. */
    void adopt(Carrier carrier, ResumeFrame first) {
        ResumptionHold present = hold;
        if (present != null && first instanceof ResumeFrame.Resume resume) {
            present.add(carrier, resume);
        } else {
            adoptIfAllowed(carrier, first);
        }
    }

    private void adoptIfAllowed(Carrier carrier, ResumeFrame first) {
        if (allowed.getAsBoolean()) {
            driver.adopt(carrier, first);
        } else {
            abort(exceptionFor(CloseReason.DENIED, 0, carrier.connection), CloseReason.DENIED);
            carrier.refuse(CloseReason.DENIED);
        }
    }

    // ---- the driver's callbacks

    @Override
    public void copy(long offset, int length, ByteBuffer into) {
        out.copy(offset, length, into);
    }

    @Override
    public void acknowledged(long offset) {
        out.release(offset);
        acknowledgedBytes = offset;
        wakeWriter |= out.size() == 0;
        updateBacklog();
    }

    @Override
    public void finished() {
        finished = true;
        wakeReader = true;
    }

    @Override
    public void waiting(boolean waiting) {
        if (failure == null) {
            setState(waiting ? State.WAITING : State.CONNECTED);
        }
    }

    @Override
    public boolean deliver(ByteBuffer data) {
        if (readClosed || failure != null) {
            return false;
        }
        if (unsignalledBytes == 0) {
            driver.connection().loop().execute(this::endBatch);
        }
        unsignalledBytes += data.remaining();
        if (unsignalledBytes >= WAKE_READER_BYTES) {
            unsignalledBytes = 1;
            wakeReader = true;
        }
        in.put(data);
        updateBacklog();
        return true;
    }

    private void endBatch() {
        synchronized (driver) {
            unsignalledBytes = 0;
        }
        readable.signal();
    }

    /** The leased part of the replay buffer is counted by its lease. */
    private void updateBacklog() {
        backlog.update(in.size() + Math.min(out.size(), ReplayBuffer.GUARANTEED_BYTES));
    }

    @Override
    public void ended(CloseReason reason) {
        boolean reset = reason == CloseReason.RESET
                || reason == CloseReason.STOPPING
                || reason == CloseReason.BUSY
                || reason == CloseReason.DENIED;
        if (!reset) {
            // A local reset has already emptied the buffer.
            service.carrierHost().undelivered(out.size());
        }
        // Data that arrived before the FIN can still be read, as in an ordinary stream.
        fail(exceptionFor(reason, driver.timeoutNs(), driver.connection()), reset && !finished);
        out.release(out.end());
        window.close();
        updateBacklog();
        service.ended(this, reason);
    }

    /** Returns the exception for an end that the local application has not caused. */
    private PeerException exceptionFor(CloseReason reason, long timeoutNs, HostConnection connection) {
        String stream = "the stream for " + protocol;
        return switch (reason) {
            case FINISHED -> StreamExceptions.ended(protocol);
            case RESET ->
                new PeerException(
                        Code.RESET,
                        stream + " was reset by the other side" + StreamExceptions.relayLimitHint(connection));
            case STOPPING ->
                new PeerException(
                        Code.RESET, stream + " was reset by the other side, because Starling is stopping there");
            case CLOSED ->
                new PeerException(
                        Code.CLOSED, stream + " was closed by the other side, which has exited or stopped reading");
            case UNKNOWN ->
                new PeerException(
                        Code.RESET,
                        stream
                                + " cannot be resumed, because the other side does not know it: that side has restarted,"
                                + " has ended the stream, or never received its beginning");
            case DENIED ->
                new PeerException(
                        Code.RESET,
                        stream + " cannot be resumed, because the peer that opened it no longer has access");
            case VIOLATION ->
                new PeerException(
                        Code.PROTOCOL,
                        stream + " has failed, because a peer violated the protocol for resumable streams");
            case BUSY ->
                new PeerException(
                        Code.RESET,
                        stream + " was reset by the other side, which has reached a limit on streams or memory");
            case EXPIRED ->
                new PeerException(
                        Code.CLOSED,
                        stream + " has lost its connection, and could not be resumed within "
                                + Timeouts.text(Duration.ofNanos(timeoutNs)));
        };
    }

    @Override
    public void fail(PeerException cause, boolean discardUnread) {
        if (discardUnread) {
            finished &= in.size() == 0;
            in.clear();
            backlog.close();
        }
        if (failure == null) {
            failure = cause;
            wakeReader = true;
            wakeWriter = true;
            setState(State.ENDED);
        }
    }

    @Override
    public void signal() {
        boolean reader;
        boolean writer;
        boolean over;
        synchronized (driver) {
            over = failure != null || (readClosed && writeClosed);
            reader = wakeReader;
            writer = wakeWriter || (awaitedRoom > 0 && hasRoom(awaitedRoom));
            wakeReader = false;
            wakeWriter = false;
            awaitedRoom = writer ? 0 : awaitedRoom;
        }
        if (reader) {
            readable.signal();
        }
        if (writer) {
            writable.signal();
        }
        if (over) {
            outgoing.streamEnded();
        }
    }

    // ---- any thread

    int undeliveredBytes() {
        synchronized (driver) {
            return failure == null ? out.size() : 0;
        }
    }

    private void evict() {
        synchronized (driver) {
            failure = in.size() > 0 && failure != null ? StreamExceptions.evicted(protocol) : failure;
        }
        abort(StreamExceptions.evicted(protocol), CloseReason.BUSY);
        service.streamEvicted();
    }

    private void abort(PeerException cause, CloseReason reason) {
        synchronized (driver) {
            fail(cause, true);
            driver.handle(new ResumeInput.Abort(reason));
            out.release(out.end());
        }
        signal();
    }

    /** Ends the stream without notifying the other side. */
    void abandon(PeerException cause) {
        synchronized (driver) {
            fail(cause, false);
            driver.handle(new ResumeInput.Abandon(CloseReason.CLOSED));
        }
        signal();
    }

    void interruptReaders() {
        synchronized (driver) {
            writes.close();
        }
        readable.signal();
    }

    @Override
    public boolean isClosing() {
        synchronized (driver) {
            return writes.closing();
        }
    }

    @Override
    public void end() {
        InFlightWrites.End how;
        synchronized (driver) {
            how = writeClosed ? InFlightWrites.End.WHOLE : writes.end(outgoing.isUnfinished());
        }
        switch (how) {
            case LATER -> {}
            case WHOLE -> {
                close();
                driver.handle(new ResumeInput.Release(0));
                signal();
            }
            case PARTIAL -> reset();
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        awaitReadable();
        int total = take(into, offset, Math.min(length, COPY_BYTES_MAX), /* first= */ true);
        for (int bytes = total; bytes == COPY_BYTES_MAX && total < length; total += bytes) {
            bytes = take(into, offset + total, Math.min(length - total, COPY_BYTES_MAX), /* first= */ false);
        }
        return total;
    }

    @Override
    public byte[] read() {
        awaitReadable();
        synchronized (driver) {
            byte[] bytes = new byte[Math.min(READ_MAX, in.size())];
            take(bytes, 0, bytes.length, /* first= */ true);
            return bytes;
        }
    }

    private int take(byte[] into, int offset, int length, boolean first) {
        synchronized (driver) {
            int bytes = in.take(into, offset, length);
            if (bytes == 0) {
                return first ? endOfStreamOrThrow() : 0;
            }
            readBytes += bytes;
            updateBacklog();
            driver.handle(new ResumeInput.Consumed(bytes));
            return bytes;
        }
    }

    private int endOfStreamOrThrow() {
        if (finished && !readClosed) {
            return -1;
        }
        throwIfFailed();
        throw StreamExceptions.closedForReading(protocol, writes.closing());
    }

    private void awaitReadable() {
        if (!readable.await(this::isReadable, timeout)) {
            throw StreamExceptions.timedOut(this, "nothing to read", timeout);
        }
    }

    private boolean isReadable() {
        synchronized (driver) {
            return in.size() > 0 || finished || readClosed || writes.closing() || failure != null;
        }
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, from.length);
        synchronized (driver) {
            checkWritable();
            writes.begin();
        }
        try {
            InternalConnection.of(driver.connection()).beforeWrite(length);
            for (int at = offset; at < offset + length; ) {
                at += put(from, at, offset + length - at);
                outgoing.progressed();
            }
        } finally {
            boolean last;
            synchronized (driver) {
                last = writes.finish();
            }
            if (last) {
                end();
            }
        }
    }

    private int put(byte[] from, int offset, int length) {
        if (!writable.await(() -> isWritable(Math.min(length, WAKE_WRITER_BYTES)), timeout)) {
            throw StreamExceptions.timedOut(this, "no room to write", timeout);
        }
        synchronized (driver) {
            checkWritable();
            int bytes = out.append(from, offset, Math.min(Math.min(length, APPEND_BYTES_MAX), driver.sendRoom()));
            updateBacklog();
            driver.handle(new ResumeInput.Written(bytes));
            return bytes;
        }
    }

    private boolean isWritable(int bytes) {
        synchronized (driver) {
            boolean ready = hasRoom(bytes) || writeClosed || failure != null;
            awaitedRoom = ready ? awaitedRoom : bytes;
            return ready;
        }
    }

    private boolean hasRoom(int bytes) {
        return driver.sendRoom() >= bytes && out.hasRoom();
    }

    private void throwIfFailed() {
        if (failure != null) {
            throw StreamExceptions.withCallerStack(failure);
        }
    }

    private void checkWritable() {
        throwIfFailed();
        if (writeClosed) {
            throw StreamExceptions.closedForWriting(protocol);
        }
    }

    @Override
    public void closeWrite() {
        synchronized (driver) {
            writeClosed = true;
            finishedWriting |= failure == null;
            wakeWriter = true;
            driver.handle(readClosed ? new ResumeInput.Release(LINGER_NS) : new ResumeInput.Finish());
        }
        signal();
    }

    @Override
    public void closeRead() {
        synchronized (driver) {
            readClosed = true;
            wakeReader = true;
            driver.handle(new ResumeInput.Consumed(in.size()));
            in.clear();
            updateBacklog();
            if (writeClosed) {
                driver.handle(new ResumeInput.Release(LINGER_NS));
            }
        }
        signal();
    }

    @Override
    public void close() {
        closeWrite();
        closeRead();
    }

    @Override
    public void reset() {
        PeerException cause = StreamExceptions.resetLocally(protocol);
        if (service.carrierHost().isStopping()) {
            abort(
                    new PeerException(
                            cause.code(), cause.getMessage() + ", because Starling is stopping on this machine"),
                    CloseReason.STOPPING);
        } else {
            abort(cause, CloseReason.RESET);
        }
    }

    @Override
    public void timeout(Duration each) {
        timeout = each.isZero() ? FOREVER : each;
    }

    @Override
    public String protocol() {
        return protocol;
    }

    @Override
    public HostConnection connection() {
        return driver.connection();
    }

    @Override
    public long number() {
        return driver.carrierNumber();
    }

    @Override
    public OutgoingMessage outgoing() {
        return outgoing;
    }

    @Override
    public StreamUsage usage() {
        synchronized (driver) {
            boolean complete = finished && finishedWriting && acknowledgedBytes == out.end();
            return new StreamUsage(out.end(), readBytes, failure != null && in.size() == 0, complete ? null : failure);
        }
    }

    @Override
    public void awaitDelivery() {
        if (!writable.await(() -> undeliveredBytes() == 0, timeout)) {
            throw StreamExceptions.timedOut(this, "no acknowledgement", timeout);
        }
        synchronized (driver) {
            if (acknowledgedBytes < out.end()) {
                throwIfFailed();
            }
        }
    }

    @Override
    public Duration resumeTimeout() {
        synchronized (driver) {
            return Duration.ofNanos(driver.timeoutNs());
        }
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public void onStateChange(Consumer<? super State> listener) {
        Objects.requireNonNull(listener, "listener");
        service.loop().execute(() -> {
            listeners.add(listener);
            if (reportedState != State.CONNECTED) {
                report(listener);
            }
        });
    }

    /** Changes the state. The caller holds the stream's lock. */
    private void setState(State next) {
        if (next != state) {
            state = next;
            service.loop().execute(() -> {
                reportedState = next;
                listeners.forEach(this::report);
            });
        }
    }

    private void report(Consumer<? super State> listener) {
        try {
            listener.accept(reportedState);
        } catch (RuntimeException e) {
            service.listenerFailed(e);
        }
    }

    @Override
    public void resumeOnlyIf(BooleanSupplier condition) {
        allowed = Objects.requireNonNull(condition, "allowed");
    }

    @Override
    public void beforeResuming(Runnable step) {
        Objects.requireNonNull(step, "step");
        if (!key.opener()) {
            hold = new ResumptionHold(service, step, this::adoptIfAllowed);
            driver.dropCarriersInOutages();
        }
    }

    @Override
    public String toString() {
        return "ResumableStream[" + protocol + " of " + driver.connection() + "]";
    }
}
