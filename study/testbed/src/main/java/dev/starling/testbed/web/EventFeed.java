package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event stream for web clients. A client first receives the full state, then changes up to ten times per second.
 * Updates are built once for all clients and only while a client is connected. The feed never blocks the testbed.
 */
final class EventFeed implements AutoCloseable {
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * The ratio of idle time to update time, which limits updates to 5 % of the time so that they do not slow the run.
     */
    private static final int IDLE_SHARE = 19;

    private static final int CHUNK = 4096;

    private final Thread thread;
    private final List<EventStream> readers = new ArrayList<>();
    private Shown shown;
    private @Nullable Stage stage;
    private ObservationTotals ledger;
    private LifecycleEventBuffer lifecycleEvents;
    private PropagationTrees trees;
    private MessageSamples samples = new MessageSamples();
    private Overview lastSent;
    private long next;
    private long missed;
    private int generation;
    private volatile boolean closed;

    EventFeed(Shown shown) {
        this.shown = shown;
        lastSent = shown.testbed().overview();
        lifecycleEvents = new LifecycleEventBuffer(shown.testbed().log());
        trees = new PropagationTrees(shown.testbed().log());
        ledger = new ObservationTotals(lastSent, shown.testbed().log().seeds());
        thread = Thread.ofVirtual().name("page feed").start(this::run);
    }

    /** Switches to a stage. Its first event makes every client load its page. */
    synchronized void show(Stage other) {
        takeBack();
        stage = other;
        readers.forEach(other::join);
        readers.clear();
    }

    /** Returns the stage that is shown instead of a testbed, if any. */
    synchronized Optional<Stage> stage() {
        return Optional.ofNullable(stage);
    }

    private void takeBack() {
        if (stage != null) {
            readers.addAll(stage.leave());
            stage = null;
        }
    }

    /** Switches to another testbed and sends its full state to every client. */
    synchronized void show(Shown other) {
        takeBack();
        shown = other;
        samples = new MessageSamples();
        lastSent = other.testbed().overview();
        lifecycleEvents = new LifecycleEventBuffer(other.testbed().log());
        trees = new PropagationTrees(shown.testbed().log());
        ledger = new ObservationTotals(lastSent, shown.testbed().log().seeds());
        next = 0;
        missed = 0;
        generation++;
        begin(readers);
        notifyAll();
    }

    synchronized Shown shown() {
        return shown;
    }

    /** Returns the propagation trees of the items published in the current testbed. */
    synchronized TraceSource trees() {
        return trees;
    }

    /** Adds a client and sends it the full state. */
    synchronized void join(EventStream reader) {
        // All clients share one baseline for changes, so first bring the existing clients up to date.
        if (!sendChanges()) {
            gather();
            samples.clear();
            lastSent = shown.testbed().overview();
        }
        readers.add(reader);
        begin(List.of(reader));
        notifyAll();
    }

    /** Returns the full state for a single request. */
    synchronized byte[] fullState() {
        gather();
        return FeedJson.fullState(read(), shown, shown.testbed().overview(), ledger);
    }

    synchronized int readers() {
        return readers.size();
    }

    private FeedJson.LogPosition read() {
        ObservationLog log = shown.testbed().log();
        long sinceNs = log.since(log.oldest(), 1).observations().stream()
                .mapToLong(Observation::timeNs)
                .findFirst()
                .orElse(0);
        return new FeedJson.LogPosition(generation, next, missed + lifecycleEvents.missed(), sinceNs);
    }

    private void begin(List<EventStream> some) {
        if (!some.isEmpty()) {
            byte[] all = FeedJson.fullState(read(), shown, lastSent, ledger);
            some.forEach(reader -> reader.send(all));
        }
    }

    private void run() {
        long costNs = 0;
        try {
            while (!closed) {
                long beganNs = System.nanoTime();
                if (!sendChanges()) {
                    awaitReader();
                    continue;
                }
                long tookNs = System.nanoTime() - beganNs;
                // Damp the estimate, so that one update delayed by other programs does not stall the UI for seconds.
                costNs = Math.min(tookNs, 2 * costNs + PERIOD_NS / IDLE_SHARE);
                TimeUnit.NANOSECONDS.sleep(Math.max(PERIOD_NS - tookNs, IDLE_SHARE * costNs));
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void awaitReader() throws InterruptedException {
        while (readers.isEmpty() && !closed) {
            wait();
        }
    }

    /** Sends the changes to all clients, and returns false if there are no clients. */
    private synchronized boolean sendChanges() {
        readers.removeIf(EventStream::closed);
        if (readers.isEmpty()) {
            return false;
        }
        gather();
        Overview now = shown.testbed().overview();
        byte[] batch = FeedJson.changes(read(), lastSent, now, ledger, samples, shown.testbed());
        lastSent = now;
        samples.clear();
        readers.removeIf(reader -> !reader.send(batch));
        return true;
    }

    /** Reads the log to its current end, in chunks so that writers can take the lock in between. */
    private void gather() {
        ObservationLog log = shown.testbed().log();
        long end = log.count();
        while (next < end) {
            ObservationLog.Batch batch = log.since(next, (int) Math.min(CHUNK, end - next));
            missed += batch.missed();
            long number = batch.first();
            for (Observation observation : batch.observations()) {
                if (!lifecycleEvents.covers(number++, observation)) {
                    take(observation);
                }
            }
            next = batch.next();
        }
        lifecycleEvents.take().forEach(this::take);
    }

    private void take(Observation observation) {
        ledger.take(observation);
        samples.take(observation);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
