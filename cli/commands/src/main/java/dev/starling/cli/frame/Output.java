package dev.starling.cli.frame;

import dev.starling.internal.host.errno.Errno;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Writes UTF-8 lines to stdout. Thread-safe: lines are never interleaved. */
public final class Output {
    /** Thrown when the reader has closed the pipe, as in {@code starling … | head}. The program then exits quietly. */
    public static final class Closed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Closed(IOException cause) {
            super("the output was closed by its reader", cause);
        }
    }

    private static final long LAST_MS = 500;

    private final OutputStream out;
    private final ReentrantLock lock = new ReentrantLock();

    public Output(OutputStream raw) {
        out = new BufferedOutputStream(raw, 16 * 1024);
    }

    /**
     * Buffers a line until the next {@link #flush} at the latest.
     *
     * @throws Closed if the reader has closed the pipe
     * @throws CommandFailed if writing fails, for example because the disk is full
     */
    public void line(String text) {
        lock.lock();
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.write('\n');
        } catch (IOException e) {
            throw failure(e);
        } finally {
            lock.unlock();
        }
    }

    /** Writes a line like {@link #line} and flushes it. */
    public void lineNow(String text) {
        lock.lock();
        try {
            line(text);
            flush();
        } finally {
            lock.unlock();
        }
    }

    /** Writes an event like {@link #line} and flushes it. */
    public void lineNow(JsonEvent event) {
        lineNow(event.toJson());
    }

    /** Flushes the buffer. Throws the same exceptions as {@link #line}. */
    public void flush() {
        lock.lock();
        try {
            out.flush();
        } catch (IOException e) {
            throw failure(e);
        } finally {
            lock.unlock();
        }
    }

    /** Flushes before exit, unless another thread is blocked on a stalled reader. */
    public void flushLast() {
        try {
            if (lock.tryLock(LAST_MS, TimeUnit.MILLISECONDS)) {
                try {
                    flush();
                } finally {
                    lock.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Translates a failed write into {@link Closed} or {@link CommandFailed}. */
    public static RuntimeException failure(IOException e) {
        Errno errno = Errno.of(e);
        return errno == Errno.EPIPE || errno == Errno.EBADF
                ? new Closed(e)
                : new CommandFailed("cannot write the output: " + Errno.describe(e));
    }
}
