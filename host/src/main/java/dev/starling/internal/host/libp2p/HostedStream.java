package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.host.flow.StreamUsage;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.libp2p.resources.SendCredit;
import dev.starling.internal.host.libp2p.resources.StreamMemory;
import dev.starling.internal.host.libp2p.resources.UnreadData;
import dev.starling.internal.host.libp2p.stream.InFlightWrites;
import dev.starling.internal.host.libp2p.stream.ReceiveBuffer;
import dev.starling.internal.host.libp2p.stream.SendBuffer;
import dev.starling.internal.host.spi.ApplicationStream;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Stream} for applications. Two buffers separate the application's threads from the
 * connection's event loop. The receive buffer is bounded by the window that the multiplexer has granted, and the send
 * buffer by the credit that it has given. The methods below are grouped by the thread that runs them.
 */
final class HostedStream implements ApplicationStream, StreamListener {
    private static final Duration FOREVER = Duration.ofDays(3650);
    private static final int READ_MAX = 64 << 10;
    /** A blocked reader is woken when this many bytes have arrived, or at the end of the link's current batch. */
    private static final int WAKE_READER_BYTES = 256 << 10;

    private volatile HostedConnection connection;
    private final String protocol;
    private final boolean outbound;
    private final Object lock = new Object();
    private final Object writers = new Object();
    private final WaitPoint readable;
    private final WaitPoint writable;
    private final UnreadData in;
    private final SendBuffer out = new SendBuffer();
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private final SendCredit credit;
    /** The bytes at the end of {@link #out} that have no credit yet. Only {@link #writeRequest} writes such bytes. */
    private int uncreditedBytes;

    private Duration timeout = FOREVER;
    /** The bytes received since the readers were last woken. */
    private int unsignalledBytes;

    private long number;
    private boolean bound;
    private long writtenBytes;
    private boolean ended;
    private boolean readClosed;
    private boolean writeClosed;
    private boolean finishSent;
    private boolean stopSent;
    private volatile boolean complete;
    private final AtomicBoolean pumping = new AtomicBoolean();
    private final AtomicBoolean closeReported = new AtomicBoolean();
    private final InFlightWrites writes = new InFlightWrites();
    /** It is lazy because every stream ends with one, and few are used afterwards. */
    private @Nullable Supplier<PeerException> failure;

    HostedStream(HostedConnection connection, String protocol, boolean outbound) {
        this.connection = connection;
        this.protocol = protocol;
        this.outbound = outbound;
        in = new UnreadData(connection
                .host()
                .backlogs
                .backlog(this, () -> connection().loop().execute(this::evict)));
        credit = new SendCredit(connection.host().budgets().get(HeapBudgets.Use.BUFFERS));
        readable = connection.host().waitPoint();
        writable = connection.host().waitPoint();
    }

    @Override
    public long number() {
        return number;
    }

    boolean outbound() {
        return outbound;
    }

    // ---- the connection's loop ----

    /** Attaches the multiplexer's stream. Only the application of {@link #writeRequest} holds this object before that. */
    void bind(long stream, StreamMemory memory) {
        synchronized (lock) {
            number = stream;
            bound = true;
            in.bind(memory);
        }
    }

    boolean isBound() {
        return bound;
    }

    /** Moves a stream that is not bound yet to another connection. Returns false if its application has given up. */
    boolean moveTo(HostedConnection next) {
        synchronized (lock) {
            connection = failure == null && !readClosed ? next : connection;
            return connection.equals(next);
        }
    }

    void failToOpen(PeerException cause) {
        markFailed(() -> cause, true);
    }

    @Override
    public void data(ByteBuffer data) {
        int bytes = data.remaining();
        int left = bytes;
        boolean refused = false;
        boolean full = false;
        while (data.hasRemaining() && !refused && !full) {
            // Bytes that were buffered before a concurrent closeRead are reported by that call.
            left = data.remaining();
            ReceiveBuffer.Piece whole = ReceiveBuffer.copyLargePiece(data);
            synchronized (lock) {
                refused = readClosed || failure != null;
                full = !refused && !in.add(whole, data);
            }
            while (full && connection.streams.evictStalledReader(in.refusingScope(), protocol)) {
                synchronized (lock) {
                    full = failure == null && !in.reserve();
                }
            }
        }
        if (refused) {
            connection.feed(new ConnectionInput.Consumed(number, left));
            return;
        }
        if (full) {
            evict();
            return;
        }
        if (unsignalledBytes == 0) {
            connection.wakeAfterBatch(this);
        }
        unsignalledBytes += bytes;
        if (unsignalledBytes >= WAKE_READER_BYTES) {
            wakeReader();
        }
    }

    /** Wakes the reader once for each batch, to avoid a context switch for every frame. */
    void wakeReader() {
        if (unsignalledBytes > 0) {
            unsignalledBytes = 0;
            readable.signal();
        }
    }

    /** Returns whether an eviction would free memory. */
    boolean hasBacklog() {
        synchronized (lock) {
            return failure == null && in.size() > 0;
        }
    }

    /** Discards the unread data, and resets the stream if it is still open. May be called on any event loop. */
    void evict() {
        abort(StreamExceptions.evicted(protocol), ConnectionResources.CODE);
        synchronized (lock) {
            if (in.size() > 0) {
                failure = () -> StreamExceptions.evicted(protocol);
                discardUnread();
            }
        }
        connection.host().streamEvicted();
    }

    @Override
    public void finished() {
        synchronized (lock) {
            ended |= failure == null; // A failed stream has dropped the data that precedes this FIN.
        }
        readable.signal();
    }

    @Override
    public void writable(int bytes) {
        boolean wake;
        boolean unfinished;
        synchronized (lock) {
            credit.add(bytes);
            wake = credit.isAvailable(Integer.MAX_VALUE);
            if (uncreditedBytes > 0) {
                uncreditedBytes -= credit.take(uncreditedBytes);
            }
            unfinished = writeClosed && !finishSent;
        }
        if (unfinished) {
            pumpSoon();
        }
        if (wake) {
            writable.signal();
        }
    }

    @Override
    public void wasReset(String code) {
        boolean whole;
        synchronized (lock) {
            whole = ended;
        }
        // Data that arrived before the remote FIN can still be read, as in go-yamux.
        markFailed(() -> StreamExceptions.reset(this, code), !whole || CloseCode.REFUSED.is(code));
        connection.host().streamClosed(this, StreamExceptions.withoutNumber(code));
    }

    @Override
    public long waitingBytes() {
        synchronized (lock) {
            return out.size();
        }
    }

    @Override
    public boolean isApplication() {
        return true;
    }

    @Override
    public boolean delaysClose() {
        return !isClosed();
    }

    /** A late ping has no value. */
    @Override
    public boolean needsDelivery() {
        return !protocol.equals(PingResponder.PROTOCOL);
    }

    @Override
    public void interruptReaders() {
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
            case WHOLE -> close();
            case PARTIAL -> reset();
        }
    }

    @Override
    public void connectionLost(String code, String reason) {
        // Only this loop writes the two flags while the stream is open.
        complete = ended && finishSent && connection.sentAll();
        markFailed(() -> StreamExceptions.connectionLost(code, reason), false);
        connection.host().streamClosed(this, complete ? "finished" : code);
    }

    @Override
    public void released() {
        complete = ended && finishSent;
        markFailed(() -> StreamExceptions.ended(protocol), false);
        connection.host().streamClosed(this, "finished");
    }

    /** Returns whether the application has finished with this stream. The remote side may still be open. */
    boolean isClosed() {
        synchronized (lock) {
            return failure != null || (finishSent && readClosed);
        }
    }

    /** Returns true only the first time, so that the end of the stream is reported once. */
    boolean claimCloseReport() {
        return closeReported.compareAndSet(false, true);
    }

    private boolean markFailed(Supplier<PeerException> cause, boolean discard) {
        synchronized (lock) {
            if (failure != null) {
                return false;
            }
            failure = cause;
            in.releaseMemory();
            credit.release();
            out.clear();
            uncreditedBytes = 0;
            if (discard) {
                discardUnread();
            }
        }
        readable.signal();
        writable.signal();
        outgoing.streamEnded();
        return true;
    }

    /** The FIN follows the discarded data, so a reader must get the failure instead. The caller holds the lock. */
    private void discardUnread() {
        ended &= in.size() == 0;
        in.discard(/* consumed= */ false);
    }

    /** Passes the written data to the multiplexer, followed by the closing of either direction. */
    private void pump() {
        while (true) {
            SendBuffer.Chunk chunk;
            boolean finish;
            boolean stop;
            synchronized (lock) {
                chunk = out.poll(out.size() - uncreditedBytes);
                pumping.set(chunk != null);
                finish = chunk == null && bound && writeClosed && out.size() == 0 && !finishSent && failure == null;
                finishSent |= finish;
                stop = chunk == null && bound && readClosed && !stopSent && failure == null;
                stopSent |= stop;
            }
            if (chunk != null) {
                connection.write(number, chunk);
                continue;
            }
            if (finish) {
                connection.feed(new ConnectionInput.Finish(number));
            }
            if (stop) {
                report();
                connection.feed(new ConnectionInput.StopReading(number));
            }
            return;
        }
    }

    private void report() {
        int bytes;
        synchronized (lock) {
            bytes = in.takeUnreported();
        }
        if (bytes > 0) {
            connection.feed(new ConnectionInput.Consumed(number, bytes));
        }
    }

    // ---- any thread ----

    /** Call this after a change, outside the lock. */
    private void pumpSoon() {
        if (pumping.compareAndSet(false, true)) {
            connection.loop().execute(this::pump);
        }
    }

    /** Writes all that a new stream will send, before any other thread knows the stream. */
    void writeRequest(byte[] request) {
        out.put(ByteBuffer.wrap(request));
        uncreditedBytes = request.length;
        writtenBytes = request.length;
        writeClosed = true;
    }

    @Override
    public String protocol() {
        return protocol;
    }

    @Override
    public HostedConnection connection() {
        return connection;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        awaitReadable();
        int bytes;
        boolean report;
        ReceiveBuffer.Piece whole;
        synchronized (lock) {
            whole = in.buffer.takeWhole(length);
            bytes = whole == null ? in.buffer.take(into, offset, length) : whole.length();
            if (bytes == 0) {
                bytes = endOfStreamOrThrow();
                report = isRestToReport();
            } else {
                report = in.onRead(bytes);
            }
        }
        if (whole != null) {
            whole.moveTo(into, offset);
        }
        if (report) {
            connection.loop().execute(this::report);
        }
        return bytes;
    }

    /** Returns whether unreported bytes make the multiplexer retain the ended stream. The caller holds the lock. */
    private boolean isRestToReport() {
        return in.hasUnreported() && failure == null;
    }

    private int endOfStreamOrThrow() {
        if (ended && !readClosed) {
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
            return in.size() > 0 || ended || readClosed || writes.closing() || failure != null;
        }
    }

    @Override
    public byte[] read() {
        awaitReadable();
        byte[] bytes;
        boolean report;
        synchronized (lock) {
            bytes = new byte[Math.min(READ_MAX, in.size())];
            if (bytes.length == 0) {
                endOfStreamOrThrow();
                report = isRestToReport();
            } else {
                in.buffer.take(bytes, 0, bytes.length);
                report = in.onRead(bytes.length);
            }
        }
        if (report) {
            connection.loop().execute(this::report);
        }
        return bytes;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, from.length);
        synchronized (lock) {
            checkWritable();
            writes.begin();
        }
        try {
            connection.beforeWrite(length);
            writeAll(from, offset, offset + length);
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

    private void writeAll(byte[] from, int offset, int end) {
        int at = offset;
        do {
            int left = end - at;
            if (!writable.await(() -> isWritable(left), timeout)) {
                throw StreamExceptions.timedOut(this, "no room to write", timeout);
            }
            int bytes;
            synchronized (writers) {
                synchronized (lock) {
                    checkWritable();
                    bytes = credit.take(left);
                    writtenBytes += bytes;
                }
                put(ByteBuffer.wrap(from, at, bytes));
            }
            at += bytes;
            outgoing.progressed();
        } while (at < end);
    }

    /** Buffers data, copying large pieces outside the stream's lock. The writers' lock prevents interleaving. */
    private void put(ByteBuffer data) {
        while (data.hasRemaining()) {
            if (data.remaining() >= SendBuffer.WHOLE_BYTES) {
                synchronized (lock) {
                    out.fill(data);
                }
            }
            SendBuffer.Chunk whole = SendBuffer.copyLargeChunk(data);
            synchronized (lock) {
                checkWritable();
                if (whole == null) {
                    out.put(data);
                } else {
                    out.add(whole);
                }
            }
            pumpSoon();
        }
    }

    private boolean isWritable(int bytes) {
        synchronized (lock) {
            return credit.isAvailable(bytes) || writeClosed || failure != null;
        }
    }

    private void throwIfFailed() {
        if (failure != null) {
            throw StreamExceptions.withCallerStack(failure.get());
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
        shutDown(/* write= */ true, /* read= */ false);
    }

    @Override
    public void closeRead() {
        shutDown(/* write= */ false, /* read= */ true);
    }

    private void shutDown(boolean write, boolean read) {
        boolean changed;
        synchronized (lock) {
            changed = failure == null && ((write && !writeClosed) || (read && !readClosed));
            writeClosed |= write && failure == null;
            if (read && !readClosed) {
                readClosed = true;
                in.discard(/* consumed= */ !ended);
            }
        }
        if (changed) {
            writable.signal();
            readable.signal();
            pumpSoon();
        }
    }

    @Override
    public void reset() {
        abort(StreamExceptions.resetLocally(protocol), "reset-here");
    }

    private void abort(PeerException cause, String code) {
        in.closeBacklog();
        if (markFailed(() -> cause, true)) {
            connection.loop().execute(() -> connection.streams.reset(this, code));
        }
    }

    @Override
    public OutgoingMessage outgoing() {
        return outgoing;
    }

    @Override
    public StreamUsage usage() {
        synchronized (lock) {
            boolean over = in.size() == 0 && (failure != null || (writeClosed && readClosed));
            return new StreamUsage(
                    writtenBytes, in.readBytes(), over, complete || failure == null ? null : failure.get());
        }
    }

    @Override
    public void timeout(Duration each) {
        timeout = each.isZero() ? FOREVER : each;
    }

    @Override
    public void close() {
        shutDown(/* write= */ true, /* read= */ true);
        outgoing.streamEnded();
    }

    @Override
    public String toString() {
        return "Stream[" + protocol + " " + number + " of " + connection + "]";
    }
}
