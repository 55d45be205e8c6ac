package dev.starling.sockets;

import dev.starling.internal.core.text.Times;
import dev.starling.internal.services.Deadline;
import dev.starling.internal.services.Signal;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The reading, writing and closing of a connected socket. Thread-safe.
 *
 * <p>{@code SO_TIMEOUT} must apply to reads only, but {@link Stream#timeout} would also abort a concurrent write at an
 * unknown position. The stream therefore has no timeout. A thread of the socket reads at most 64 KiB ahead in
 * {@link #receive}, and the application waits for that thread.
 */
final class SocketTransport {
    private final Stream stream;
    private final Signal readable;
    private final Signal drained;
    private final Signal writable;
    private final AtomicBoolean writing = new AtomicBoolean();
    private final Object lock = new Object();

    private ByteBuffer received = ByteBuffer.allocate(0);
    private boolean ended;
    private @Nullable PeerException failure;
    private volatile boolean inputShutdown;
    private volatile boolean outputShutdown;
    private volatile boolean closed;
    /** Set after the stream has been ended. A handler that returned earlier would turn a reset into a clean end. */
    private volatile boolean released;

    SocketTransport(ProtocolHost host, Stream stream) {
        this.stream = stream;
        readable = new Signal(host);
        drained = new Signal(host);
        writable = new Signal(host);
    }

    /**
     * Reads ahead on the calling thread, and returns when the socket is closed or its stream has failed. It must not
     * return earlier, because the host closes an inbound stream when its handler returns.
     */
    void receive() {
        try {
            for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                synchronized (lock) {
                    received = ByteBuffer.wrap(part);
                }
                readable.signal();
                drained.await(() -> released || inputShutdown || available() == 0, Deadline.FOREVER);
            }
            synchronized (lock) {
                ended = true;
            }
        } catch (PeerException e) {
            if (!inputShutdown) {
                fail(e);
                return;
            }
        }
        readable.signal();
        drained.await(() -> released, Deadline.FOREVER);
    }

    private void fail(PeerException cause) {
        synchronized (lock) {
            // The peer interrupts the receiving thread when it closes. The application's thread was not interrupted.
            failure = cause.code() == PeerException.Code.INTERRUPTED
                    ? new PeerException(
                            PeerException.Code.CLOSED,
                            "the local peer is closed, so it can no longer be used; open a new one",
                            cause)
                    : cause;
        }
        readable.signal();
    }

    int available() {
        synchronized (lock) {
            return inputShutdown ? 0 : received.remaining();
        }
    }

    int read(byte[] into, int offset, int length, Duration timeout) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0) {
            return 0;
        }
        int count = 0;
        // Another reader may take the data first.
        while (count == 0) {
            if (!await(readable, this::isReadable, timeout)) {
                throw new SocketTimeoutException("Read timed out after " + Times.text(timeout));
            }
            count = take(into, offset, length);
        }
        if (available() == 0) {
            drained.signal();
        }
        return count;
    }

    private boolean isReadable() {
        synchronized (lock) {
            return closed || inputShutdown || received.hasRemaining() || ended || failure != null;
        }
    }

    private int take(byte[] into, int offset, int length) throws IOException {
        synchronized (lock) {
            if (closed) {
                throw SocketExceptions.closed();
            }
            int count = Math.min(length, available());
            if (count > 0) {
                received.get(into, offset, count);
                return count;
            }
            if (ended || inputShutdown) {
                return -1;
            }
            if (failure != null) {
                throw SocketExceptions.of(failure);
            }
            return 0;
        }
    }

    /** Writes all bytes. As on a TCP socket, concurrent writes do not interleave. */
    void write(byte[] from, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, from.length);
        await(writable, () -> writing.compareAndSet(false, true), Deadline.FOREVER);
        try {
            stream.write(from, offset, length);
        } catch (PeerException e) {
            if (closed) {
                throw SocketExceptions.closed();
            }
            if (outputShutdown) {
                throw new SocketException("Socket output is shutdown");
            }
            if (e.code() == PeerException.Code.INTERRUPTED || e.code() == PeerException.Code.LIMITED) {
                // The stream is still open but lacks data, so it must not end cleanly.
                stream.reset();
            }
            throw SocketExceptions.of(e);
        } finally {
            writing.set(false);
            writable.signal();
        }
    }

    private static boolean await(Signal signal, BooleanSupplier done, Duration timeout) throws IOException {
        try {
            return signal.await(done, timeout);
        } catch (PeerException e) {
            throw SocketExceptions.of(e);
        }
    }

    void shutdownInput() {
        inputShutdown = true;
        stream.closeRead();
        readable.signal();
        drained.signal();
    }

    boolean isInputShutdown() {
        return inputShutdown;
    }

    void shutdownOutput() {
        outputShutdown = true;
        stream.closeWrite();
    }

    boolean isOutputShutdown() {
        return outputShutdown;
    }

    /** Ends the stream after the written data, or with a reset, and wakes all blocked calls. */
    void close(boolean reset) {
        closed = true;
        if (reset) {
            stream.reset();
        } else {
            stream.close();
        }
        released = true;
        readable.signal();
        drained.signal();
    }
}
