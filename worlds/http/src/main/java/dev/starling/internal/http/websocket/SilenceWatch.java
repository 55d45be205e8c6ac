package dev.starling.internal.http.websocket;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a reader has waited too long for input. A socket's own timeout would make each read of a virtual thread set and cancel a
 * timer, which wakes another thread. Only the reader calls the methods.
 */
final class SilenceWatch implements AutoCloseable {
    /** One wait for input. */
    private record Wait(long sinceNs) {}

    private final Duration idle;
    private final Runnable onIdle;
    private final Runnable onTimeout;
    private final Thread thread = Thread.ofVirtual().name("websocket silence").unstarted(this::watch);
    private volatile @Nullable Wait waiting;
    private volatile boolean expired;
    private boolean started;

    /**
     * Creates a watch, which begins with the first read.
     *
     * @param onIdle runs when a read has lasted {@code idle}
     * @param onTimeout runs when it has lasted twice as long, and must end it
     */
    SilenceWatch(Duration idle, Runnable onIdle, Runnable onTimeout) {
        this.idle = idle;
        this.onIdle = onIdle;
        this.onTimeout = onTimeout;
    }

    /** Reads like {@link InputStream#read(byte[])}, and throws {@link SocketTimeoutException} after the timeout. */
    int read(InputStream in, byte[] into) throws IOException {
        waiting = new Wait(System.nanoTime());
        if (!started) {
            started = true;
            thread.start();
        }
        try {
            int count = in.read(into);
            if (!expired) {
                return count;
            }
        } catch (IOException failure) {
            if (!expired) {
                throw failure;
            }
        } finally {
            waiting = null;
        }
        throw new SocketTimeoutException("the peer has not answered a ping");
    }

    private void watch() {
        try {
            while (!expired) {
                Wait seen = waiting;
                Thread.sleep(seen == null ? idle : idle.minusNanos(System.nanoTime() - seen.sinceNs));
                if (seen != null && seen.equals(waiting)) {
                    onIdle.run();
                    Thread.sleep(idle);
                    expired = seen.equals(waiting);
                }
            }
            onTimeout.run();
        } catch (InterruptedException closed) {
            // The reader has finished.
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
