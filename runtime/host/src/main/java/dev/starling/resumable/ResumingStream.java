package dev.starling.resumable;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.flow.ByteBudget;
import dev.starling.peer.flow.HeapBudgets;
import dev.starling.peer.flow.OutgoingMessage;
import dev.starling.peer.flow.StreamUsage;
import dev.starling.peer.host.WaitPoint;
import dev.starling.peer.libp2p.ApplicationStream;
import dev.starling.peer.libp2p.StreamExceptions;
import dev.starling.peer.libp2p.buffer.InFlightWrites;
import dev.starling.peer.libp2p.buffer.ReceiveBuffer;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.protocol.CircuitQuota;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.resume.CloseReason;
import dev.starling.resume.ResumeCodec;
import dev.starling.resume.ResumeFrame;
import dev.starling.resume.ResumeInput;
import dev.starling.resume.ResumeMachine;
import dev.starling.resume.ResumeOutput;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives one {@link ResumeMachine} and holds its data. The application's threads, the event loops of its carriers and the host's event
 * loop all call the machine, under one lock. Blocked threads are woken after that lock is released.
 */
final class ResumingStream implements ResumableStream, ApplicationStream, OutgoingMessage.Source, Carrier.Owner {
    private static final Duration FOREVER = Duration.ofDays(3650);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
    private static final int READ_MAX = 64 << 10;
    /** A blocked reader is woken when this many bytes have arrived, or after the event loop's current batch. */
    private static final int WAKE_READER_BYTES = 256 << 10;
    /** A blocked writer is woken only for this much room. */
    private static final int WAKE_WRITER_BYTES = 128 << 10;
    /** The lock is released after a copy of this size, so that the event loop does not wait. */
    private static final int COPY_BYTES_MAX = 64 << 10;
    /** The time for which a closed stream waits for the other side's FIN, as in yamux. */
    private static final long LINGER_NS = 60 * SECOND;

    /** The identity of a stream within one host. */
    record Key(PeerId remote, Bytes id, boolean opener) {}

    /**
     * The carriers of a stream at one moment. Either connection is null if the stream has no such carrier.
     *
     * @param newBytes the bytes that have arrived since the previous snapshot
     */
    record Attachment(
            @Nullable HostConnection current, @Nullable HostConnection candidate, boolean accepted, long newBytes) {}

    final Key key;
    private final ResumeService service;
    private final String protocol;
    private final StreamStates states;
    private final WaitPoint readable;
    private final WaitPoint writable;
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private volatile Carrier latest;
    private volatile Duration timeout = FOREVER;
    private volatile BooleanSupplier allowed = () -> true;

    private final Object lock = new Object();
    private final ResumeMachine machine;
    private final LoopEnv<ResumeOutput> env;
    private final List<Carrier> carriers = new ArrayList<>(2);
    private final ReceiveBuffer in = new ReceiveBuffer();
    private final ReplayBuffer out;
    private final ByteBudget.Lease window;
    private final ByteBudget.Backlog backlog;
    private final InFlightWrites writes = new InFlightWrites();
    /** The buffer of the current input: the data of a received frame, or the room for polled frames. */
    private ByteBuffer frames = NOTHING;

    private long receivedBytes;
    private long reportedBytes;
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
    private @Nullable PeerException failure;

    /** Creates a stream. The caller then passes its first carrier to {@link #attach} or {@link #adopt}. */
    ResumingStream(ResumeService service, Key key, String protocol, long timeoutNs, Carrier first) {
        this.service = service;
        this.key = key;
        this.protocol = protocol;
        latest = first;
        states = new StreamStates(service);
        readable = service.carrierHost().waitPoint();
        writable = service.carrierHost().waitPoint();
        HeapBudgets budgets = service.budgets();
        out = new ReplayBuffer(budgets.get(HeapBudgets.Use.BUFFERS));
        window = budgets.get(HeapBudgets.Use.WINDOWS).lease();
        backlog = budgets.get(HeapBudgets.Use.BACKLOGS)
                .backlog(this, () -> service.loop().execute(this::evict));
        int windowBytesMax = service.carrierHost().yamux().windows().bytesMax();
        machine = new ResumeMachine(key.opener(), key.id(), timeoutNs, windowBytesMax, window::resize);
        env = new LoopEnv<>(service.loop(), this::perform);
    }

    // ---- the machine

    private void feed(ResumeInput input) {
        synchronized (lock) {
            handle(input);
        }
        signal();
    }

    private void handle(ResumeInput input) {
        machine.handle(input, env.refreshTime());
    }

    private void perform(ResumeOutput output) {
        switch (output) {
            case ResumeOutput.Wake(long carrier) -> carrier(carrier).wake();
            case ResumeOutput.Send(ResumeFrame frame) -> {
                ResumeCodec.encode(frame, frames);
                if (frame instanceof ResumeFrame.Data data) {
                    out.copy(data.offset(), data.length(), frames);
                }
            }
            case ResumeOutput.Deliver(int bytes) -> deliver(frames.position(frames.limit() - bytes));
            case ResumeOutput.Finished() -> {
                finished = true;
                wakeReader = true;
            }
            case ResumeOutput.Acknowledged(long offset) -> {
                out.release(offset);
                acknowledgedBytes = offset;
                wakeWriter |= out.size() == 0;
                updateBacklog();
            }
            case ResumeOutput.Drop(long id, boolean graceful) -> {
                Carrier dropped = carrier(id);
                carriers.remove(dropped);
                dropped.drop(graceful);
            }
            case ResumeOutput.Ended(CloseReason reason) -> onEnded(reason);
        }
    }

    private Carrier carrier(long id) {
        for (Carrier carrier : carriers) {
            if (carrier.id == id) {
                return carrier;
            }
        }
        throw new IllegalStateException("the stream has no carrier " + id);
    }

    private void deliver(ByteBuffer data) {
        receivedBytes += data.remaining();
        if (readClosed || failure != null) {
            return;
        }
        if (unsignalledBytes == 0) {
            latest.connection.loop().execute(this::endBatch);
        }
        unsignalledBytes += data.remaining();
        if (unsignalledBytes >= WAKE_READER_BYTES) {
            unsignalledBytes = 1;
            wakeReader = true;
        }
        in.put(data);
        updateBacklog();
    }

    private void endBatch() {
        synchronized (lock) {
            unsignalledBytes = 0;
        }
        readable.signal();
    }

    /** The leased part of the replay buffer is counted by its lease. */
    private void updateBacklog() {
        backlog.update(in.size() + Math.min(out.size(), ReplayBuffer.GUARANTEED_BYTES));
    }

    private void onEnded(CloseReason reason) {
        boolean reset = reason == CloseReason.RESET || reason == CloseReason.BUSY || reason == CloseReason.DENIED;
        if (failure == null && !reset) {
            service.carrierHost().undelivered(out.size());
        }
        // Data that arrived before the FIN can still be read, as in an ordinary stream.
        fail(ResumeFailures.of(reason, protocol, machine.timeoutNs(), latest.connection), reset && !finished);
        out.release(out.end());
        window.close();
        updateBacklog();
        service.ended(this, reason);
    }

    /** Fails the application's calls. The caller holds the lock. */
    private void fail(PeerException cause, boolean discardUnread) {
        if (discardUnread) {
            finished &= in.size() == 0;
            in.clear();
            backlog.close();
        }
        if (failure == null) {
            failure = cause;
            wakeReader = true;
            wakeWriter = true;
            states.set(State.ENDED);
        }
    }

    /** Wakes the threads whose conditions have changed. The caller must not hold the lock. */
    private void signal() {
        boolean reader;
        boolean writer;
        synchronized (lock) {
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
    }

    // ---- the event loops of the carriers

    @Override
    public void received(Carrier from, ResumeFrame frame, ByteBuffer data) {
        synchronized (lock) {
            long receivedBefore = receivedBytes;
            frames = frame instanceof ResumeFrame.Data part ? data.slice(data.position(), part.length()) : NOTHING;
            handle(new ResumeInput.Received(from.id, frame));
            frames = NOTHING;
            if (readClosed && receivedBytes > receivedBefore) {
                handle(new ResumeInput.Consumed((int) (receivedBytes - receivedBefore)));
            }
            if (from.id == machine.carrier() && from.id != latest.id) {
                latest = from;
                service.resumed();
            }
        }
        signal();
    }

    /** Handles the first frame of an inbound carrier. */
    void adopt(Carrier carrier, ResumeFrame first) {
        if (!allowed.getAsBoolean()) {
            abort(ResumeFailures.of(CloseReason.DENIED, protocol, 0, carrier.connection), CloseReason.DENIED);
            carrier.refuse(CloseReason.DENIED);
            return;
        }
        synchronized (lock) {
            carriers.add(carrier);
        }
        carrier.handOver(this);
        received(carrier, first, NOTHING);
        synchronized (lock) {
            // The stream has just ended, or the frame was invalid.
            if (machine.carrier() != carrier.id && carriers.remove(carrier)) {
                carrier.refuse(CloseReason.UNKNOWN);
            }
        }
    }

    @Override
    public void poll(Carrier carrier, ByteBuffer into) {
        synchronized (lock) {
            frames = into;
            for (int before = -1; into.position() > before; ) {
                before = into.position();
                handle(new ResumeInput.Poll(carrier.id, into.remaining()));
            }
            frames = NOTHING;
        }
        signal();
    }

    @Override
    public void lost(Carrier carrier, String code, String reason) {
        boolean wasCurrent;
        synchronized (lock) {
            if (!carriers.remove(carrier)) {
                return;
            }
            wasCurrent = carrier.id == machine.carrier();
            handle(new ResumeInput.Lost(carrier.id));
            if (code.equals(Carrier.MALFORMED)) {
                handle(new ResumeInput.Abandon(CloseReason.VIOLATION));
            } else if (code.equals("refused")) {
                if (!machine.isAccepted()) {
                    fail(
                            new PeerException(
                                    PeerException.Code.PROTOCOL, key.remote() + " does not support " + protocol),
                            true);
                }
                handle(new ResumeInput.Abandon(CloseReason.UNKNOWN));
            } else if (carriers.isEmpty() && latest.connection.relayLimit().isPresent()) {
                // Another circuit would get around the relay's limit.
                fail(StreamExceptions.connectionLost(code, reason), false);
                handle(new ResumeInput.Abandon(CloseReason.EXPIRED));
            }
        }
        signal();
        if (wasCurrent) {
            service.checkSoon();
        }
    }

    // ---- the host's event loop

    /** Gives the opener's machine a carrier, and returns false if the stream has ended. */
    boolean attach(Carrier carrier) {
        synchronized (lock) {
            carriers.add(carrier);
            handle(new ResumeInput.Attach(carrier.id));
            return machine.carrier() == carrier.id || machine.candidate() == carrier.id || !carriers.remove(carrier);
        }
    }

    Attachment attachment() {
        synchronized (lock) {
            long newBytes = receivedBytes - reportedBytes;
            reportedBytes = receivedBytes;
            return new Attachment(
                    connectionOf(machine.carrier()), connectionOf(machine.candidate()), machine.isAccepted(), newBytes);
        }
    }

    private @Nullable HostConnection connectionOf(long id) {
        return id == ResumeMachine.NONE ? null : carrier(id).connection;
    }

    /** Runs the machine's timers, and updates the state that the application sees. */
    void tick(boolean silent, boolean heartbeat) {
        synchronized (lock) {
            handle(new ResumeInput.Silence(silent));
            if (heartbeat) {
                handle(new ResumeInput.Heartbeat());
            }
            long sinceNs = machine.waitingSinceNs();
            if (failure == null) {
                states.set(sinceNs != Env.NEVER && env.nowNs() - sinceNs >= SECOND ? State.WAITING : State.CONNECTED);
            }
        }
        signal();
    }

    // ---- any thread

    /** Returns the time since which the stream has had no working carrier, or {@link Env#NEVER}. */
    long waitingSinceNs() {
        synchronized (lock) {
            return machine.waitingSinceNs();
        }
    }

    int undeliveredBytes() {
        synchronized (lock) {
            return failure == null ? out.size() : 0;
        }
    }

    boolean belongsTo(ResumeService owner) {
        return service.equals(owner);
    }

    private void evict() {
        synchronized (lock) {
            failure = in.size() > 0 && failure != null ? StreamExceptions.evicted(protocol) : failure;
        }
        abort(StreamExceptions.evicted(protocol), CloseReason.BUSY);
        service.count("stream-evicted");
    }

    private void abort(PeerException cause, CloseReason reason) {
        synchronized (lock) {
            fail(cause, true);
            handle(new ResumeInput.Abort(reason));
            out.release(out.end());
        }
        signal();
    }

    /** Ends the stream without notifying the other side. */
    void abandon(PeerException cause) {
        synchronized (lock) {
            service.carrierHost().undelivered(undeliveredBytes());
            fail(cause, false);
            handle(new ResumeInput.Abandon(CloseReason.CLOSED));
        }
        signal();
    }

    void interruptReaders() {
        synchronized (lock) {
            writes.close();
        }
        readable.signal();
    }

    @Override
    public boolean isClosing() {
        synchronized (lock) {
            return writes.closing();
        }
    }

    @Override
    public void end() {
        InFlightWrites.End how;
        synchronized (lock) {
            how = writeClosed ? InFlightWrites.End.WHOLE : writes.end(outgoing.isUnfinished());
        }
        switch (how) {
            case LATER -> {}
            case WHOLE -> {
                close();
                feed(new ResumeInput.Release(0));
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
        synchronized (lock) {
            byte[] bytes = new byte[Math.min(READ_MAX, in.size())];
            take(bytes, 0, bytes.length, /* first= */ true);
            return bytes;
        }
    }

    private int take(byte[] into, int offset, int length, boolean first) {
        synchronized (lock) {
            int bytes = in.take(into, offset, length);
            if (bytes == 0) {
                return first ? endOfStreamOrThrow() : 0;
            }
            readBytes += bytes;
            updateBacklog();
            handle(new ResumeInput.Consumed(bytes));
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
        synchronized (lock) {
            return in.size() > 0 || finished || readClosed || writes.closing() || failure != null;
        }
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, from.length);
        synchronized (lock) {
            checkWritable();
            writes.begin();
        }
        try {
            HostConnection connection = latest.connection;
            connection.activityMonitor().recordApplicationWrite();
            if (connection.relayLimit().orElse(null) instanceof CircuitQuota quota) {
                quota.take(length);
            }
            for (int at = offset; at < offset + length; ) {
                at += put(from, at, offset + length - at);
                outgoing.progressed();
            }
        } finally {
            boolean last;
            synchronized (lock) {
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
        synchronized (lock) {
            checkWritable();
            int bytes = out.append(from, offset, Math.min(Math.min(length, COPY_BYTES_MAX), machine.sendRoom()));
            updateBacklog();
            handle(new ResumeInput.Written(bytes));
            return bytes;
        }
    }

    private boolean isWritable(int bytes) {
        synchronized (lock) {
            boolean ready = hasRoom(bytes) || writeClosed || failure != null;
            awaitedRoom = ready ? awaitedRoom : bytes;
            return ready;
        }
    }

    private boolean hasRoom(int bytes) {
        return machine.sendRoom() >= bytes && out.hasRoom();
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
        synchronized (lock) {
            writeClosed = true;
            wakeWriter = true;
            handle(readClosed ? new ResumeInput.Release(LINGER_NS) : new ResumeInput.Finish());
        }
        signal();
    }

    @Override
    public void closeRead() {
        synchronized (lock) {
            readClosed = true;
            wakeReader = true;
            handle(new ResumeInput.Consumed(in.size()));
            in.clear();
            updateBacklog();
            if (writeClosed) {
                handle(new ResumeInput.Release(LINGER_NS));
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
        abort(StreamExceptions.resetLocally(protocol), CloseReason.RESET);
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
        return latest.connection;
    }

    @Override
    public long number() {
        return latest.number();
    }

    @Override
    public OutgoingMessage outgoing() {
        return outgoing;
    }

    @Override
    public StreamUsage usage() {
        synchronized (lock) {
            return new StreamUsage(out.end(), readBytes, failure != null && in.size() == 0);
        }
    }

    @Override
    public void awaitDelivery() {
        if (!writable.await(() -> undeliveredBytes() == 0, timeout)) {
            throw StreamExceptions.timedOut(this, "no acknowledgement", timeout);
        }
        synchronized (lock) {
            if (acknowledgedBytes < out.end()) {
                throwIfFailed();
            }
        }
    }

    @Override
    public Duration resumeTimeout() {
        synchronized (lock) {
            return Duration.ofNanos(machine.timeoutNs());
        }
    }

    @Override
    public State state() {
        return states.current();
    }

    @Override
    public void onStateChange(Consumer<? super State> listener) {
        states.add(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public void resumeOnlyIf(BooleanSupplier condition) {
        allowed = Objects.requireNonNull(condition, "allowed");
    }

    @Override
    public String toString() {
        return "ResumableStream[" + protocol + " of " + latest.connection + "]";
    }
}
