package dev.starling.internal.http;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Notices that a client has left while its handler is busy. Only a read reveals that, so a second thread reads from the connection until
 * the watch is closed.
 */
final class DisconnectWatch {
    /** A blocked read cannot be cancelled without closing the socket, so it is repeated. */
    private static final Duration READ_TIMEOUT = Duration.ofMillis(500);

    private final ReentrantLock reading = new ReentrantLock();
    private final ServerConnection connection;
    private final Runnable action;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean closed;

    DisconnectWatch(ServerConnection connection, Runnable action) {
        this.connection = connection;
        this.action = action;
    }

    /** Starts the second thread, unless it has been started or the watch is closed. Thread-safe. */
    void start() {
        if (!closed && started.compareAndSet(false, true)) {
            Thread.ofVirtual().name("disconnect watch").start(() -> {
                if (awaitDisconnect() && !closed) {
                    action.run();
                }
            });
        }
    }

    private boolean awaitDisconnect() {
        reading.lock();
        try {
            while (!closed) {
                try {
                    if (!connection.readAhead(READ_TIMEOUT)) {
                        return true;
                    }
                    if (connection.isInputFull()) {
                        // The end of the stream could only be seen behind the requests that are waiting.
                        return false;
                    }
                } catch (SocketTimeoutException stillConnected) {
                    // The loop reads again.
                }
            }
            return false;
        } catch (IOException resetOrClosed) {
            return true;
        } finally {
            reading.unlock();
        }
    }

    /** Ends the watch without blocking. */
    void close() {
        closed = true;
    }

    /** Ends the watch, and waits until the caller may read again. That is the case as soon as the client sends anything. */
    @SuppressWarnings("LockNotBeforeTry") // Nothing happens while the lock is held.
    void closeAndAwait() {
        close();
        reading.lock();
        reading.unlock();
    }
}
