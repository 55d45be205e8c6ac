package dev.starling.internal.http.site;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A stream of server-sent events to one client. Unsent events wait in a bounded queue. If it overflows, the client is
 * disconnected so that no sender blocks; the page then reconnects and starts with a snapshot.
 */
public final class EventStream {
    /** The capacity of the queue, which is a few seconds of events. */
    public static final int QUEUE_MAX = 64;

    private static final long QUEUE_BYTES_MAX = 32L << 20;
    private static final long KEEP_ALIVE_MS = 5_000;
    private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

    /** Marks the end of the stream in the queue. */
    private static final byte[] END = new byte[0];

    private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final Thread writer = Thread.currentThread();
    private long queuedBytes;
    private volatile boolean closed;

    /** Creates a stream that the current thread will write. */
    EventStream() {}

    /**
     * Sends one event without blocking.
     *
     * @param data the event's data, without line breaks
     * @return false if the client has disconnected or was dropped for lagging
     */
    public boolean send(byte[] data) {
        if (closed) {
            return false;
        }
        if (!account(data.length) || !queue.offer(data)) {
            close();
            return false;
        }
        return true;
    }

    private synchronized boolean account(long bytes) {
        queuedBytes += bytes;
        return queuedBytes <= QUEUE_BYTES_MAX;
    }

    /** Closes the stream and discards the queued events. This also unblocks a stalled writer. */
    public void close() {
        closed = true;
        writer.interrupt();
    }

    /** Closes the stream after the queued events have been written. It does not block. */
    public void end() {
        if (!queue.offer(END)) {
            close();
        }
    }

    /** Tests whether the stream is closed. */
    public boolean closed() {
        return closed;
    }

    /** Writes events until the stream ends. A periodic comment detects a client that has disconnected. */
    void writeTo(OutputStream out) throws IOException {
        try {
            out.write(COMMENT);
            out.flush();
            while (!closed) {
                byte[] data = queue.poll(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS);
                if (data != null && data.length == 0) {
                    return;
                }
                if (data == null) {
                    out.write(COMMENT);
                } else {
                    account(-data.length);
                    out.write("data:".getBytes(StandardCharsets.US_ASCII));
                    out.write(data);
                    out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
                }
                out.flush();
            }
        } catch (InterruptedException e) {
            // The stream was closed during the wait, and the thread ends with this request.
            Thread.currentThread().interrupt();
        } finally {
            closed = true;
        }
    }
}
