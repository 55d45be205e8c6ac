package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Sends spans in batches on its own thread, and counts the lost ones with the reason. */
abstract class BatchingSpanSink implements SpanSink {
    private static final int QUEUE_MAX = 65_536;
    private static final int BATCH_MAX = 512;
    private static final long WAIT_MS = 200;
    private static final long CLOSE_MS = 10_000;

    private final String destination;
    private final ArrayDeque<SpanRecord> queue = new ArrayDeque<>();
    private final AtomicLong dropped = new AtomicLong();
    private final Thread thread;
    private volatile String problem = "";
    private boolean closed;
    /** The number of spans that are being sent. */
    private int inFlight;

    /** @param destination names the receiver in messages, such as "the trace file" */
    BatchingSpanSink(String destination) {
        this.destination = destination;
        thread = Thread.ofVirtual().name("spans for " + destination).unstarted(this::run);
    }

    /** Starts the thread. A subclass calls this at the end of its constructor. */
    final void start() {
        thread.start();
    }

    /**
     * Blocks until the batch is delivered.
     *
     * @throws IOException if the whole batch is lost, with the reason
     */
    abstract void send(List<SpanRecord> batch) throws IOException, InterruptedException;

    @Override
    public long dropped() {
        return dropped.get();
    }

    @Override
    public String problem() {
        return problem;
    }

    /** Counts spans as lost. */
    void lost(long spans, String why) {
        if (spans > 0) {
            dropped.addAndGet(spans);
            problem = why;
        }
    }

    @Override
    public synchronized void accept(SpanRecord span) {
        if (closed || queue.size() >= QUEUE_MAX) {
            lost(
                    1,
                    closed
                            ? "they arrived after the exporter was closed"
                            : QUEUE_MAX + " spans were already waiting for " + destination);
            return;
        }
        queue.add(span);
        if (queue.size() == BATCH_MAX) {
            notifyAll();
        }
    }

    private void run() {
        try {
            for (List<SpanRecord> batch = next(); !batch.isEmpty(); batch = next()) {
                sendOrCount(batch);
            }
        } catch (InterruptedException givenUp) {
            // The interrupting thread has counted the remaining spans.
            Thread.currentThread().interrupt();
        }
    }

    private void sendOrCount(List<SpanRecord> batch) throws InterruptedException {
        String why = "";
        try {
            send(batch);
        } catch (IOException | RuntimeException e) {
            why = e.getMessage() == null ? e.toString() : e.getMessage();
        }
        synchronized (this) {
            if (inFlight > 0 && !why.isEmpty()) {
                lost(batch.size(), why);
            }
            inFlight = 0;
        }
    }

    /** Returns the next batch, or an empty list after the sink is closed. */
    private synchronized List<SpanRecord> next() throws InterruptedException {
        int waits = 0;
        // A partial batch waits one interval for more spans.
        while (!closed && queue.size() < BATCH_MAX && waits < 2) {
            wait(WAIT_MS);
            waits = queue.isEmpty() ? 0 : waits + 1;
        }
        List<SpanRecord> batch = new ArrayList<>();
        while (!queue.isEmpty() && batch.size() < BATCH_MAX) {
            batch.add(queue.remove());
        }
        inFlight = batch.size();
        return batch;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        boolean done = false;
        try {
            done = thread.join(Duration.ofMillis(CLOSE_MS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!done) {
            synchronized (this) {
                lost(queue.size() + inFlight, "they could not be sent to " + destination + " in time");
                queue.clear();
                inFlight = 0;
            }
            thread.interrupt();
        }
    }
}
