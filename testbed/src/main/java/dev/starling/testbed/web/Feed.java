package dev.starling.testbed.web;

import dev.starling.net.web.EventStream;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the readers of events are told: first everything, then ten times a second, or more seldom where that is a lot,
 * what has changed. It is gathered and written once, however many read, and only while somebody does; the testbed is never
 * held up by it.
 */
final class Feed implements AutoCloseable {
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Telling takes at most a twentieth of the time, by waiting longer in between: the run is not to be slowed by it. */
    private static final int IDLE_SHARE = 19;

    private static final int CHUNK = 4096;

    private final Thread thread;
    private final List<EventStream> readers = new ArrayList<>();
    private Shown shown;
    private @Nullable OverlayStage stage;
    private Ledger ledger;
    private News news;
    private MessageTrees trees;
    private MessageSamples samples = new MessageSamples();
    private Overview told;
    private long next;
    private long missed;
    private int generation;
    private volatile boolean closed;

    Feed(Shown shown) {
        this.shown = shown;
        told = shown.testbed().overview();
        news = new News(shown.testbed().log());
        trees = new MessageTrees(shown.testbed().log());
        ledger = new Ledger(told, shown.testbed().log().seeds());
        thread = Thread.ofVirtual().name("page feed").start(this::run);
    }

    /** From now on an overlay is shown; its first event tells every page to make room for another. */
    synchronized void show(OverlayStage other) {
        takeBack();
        stage = other;
        readers.forEach(other::join);
        readers.clear();
    }

    /** The overlay that is shown in place of a testbed. */
    synchronized Optional<OverlayStage> stage() {
        return Optional.ofNullable(stage);
    }

    private void takeBack() {
        if (stage != null) {
            readers.addAll(stage.leave());
            stage = null;
        }
    }

    /** From now on another testbed is shown; every reader begins anew. */
    synchronized void show(Shown other) {
        takeBack();
        shown = other;
        samples = new MessageSamples();
        told = other.testbed().overview();
        news = new News(other.testbed().log());
        trees = new MessageTrees(shown.testbed().log());
        ledger = new Ledger(told, shown.testbed().log().seeds());
        next = 0;
        missed = 0;
        generation++;
        begin(readers);
        notifyAll();
    }

    synchronized Shown shown() {
        return shown;
    }

    /** The ways of what was published in the testbed that is shown. */
    synchronized TraceSource trees() {
        return trees;
    }

    /** One more reader, who is told everything first. */
    synchronized void join(EventStream reader) {
        // Changes are told from one picture for all, so that those who read already have to be brought up to it.
        if (!tell()) {
            gather();
            samples.clear();
            told = shown.testbed().overview();
        }
        readers.add(reader);
        begin(List.of(reader));
        notifyAll();
    }

    /** Everything there is to tell, for one who asks once. */
    synchronized byte[] everything() {
        gather();
        return FeedJson.everything(read(), shown, shown.testbed().overview(), ledger);
    }

    synchronized int readers() {
        return readers.size();
    }

    private FeedJson.Read read() {
        ObservationLog log = shown.testbed().log();
        long sinceNs = log.since(log.oldest(), 1).observations().stream()
                .mapToLong(Observation::timeNs)
                .findFirst()
                .orElse(0);
        return new FeedJson.Read(generation, next, missed + news.missed(), sinceNs);
    }

    private void begin(List<EventStream> some) {
        if (!some.isEmpty()) {
            byte[] all = FeedJson.everything(read(), shown, told, ledger);
            some.forEach(reader -> reader.send(all));
        }
    }

    private void run() {
        long costNs = 0;
        try {
            while (!closed) {
                long beganNs = System.nanoTime();
                if (!tell()) {
                    awaitReader();
                    continue;
                }
                long tookNs = System.nanoTime() - beganNs;
                // One telling that was held up by other programs is not to silence the page for seconds.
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

    /** Tells everybody what has changed; false when nobody reads. */
    private synchronized boolean tell() {
        readers.removeIf(EventStream::closed);
        if (readers.isEmpty()) {
            return false;
        }
        gather();
        Overview now = shown.testbed().overview();
        byte[] batch = FeedJson.changes(
                read(), told, now, ledger, samples, shown.testbed().whyNoSnapshot());
        told = now;
        samples.clear();
        readers.removeIf(reader -> !reader.send(batch));
        return true;
    }

    /** Reads the log to its present end, in parts, so that its writers get their turns. */
    private void gather() {
        ObservationLog log = shown.testbed().log();
        long end = log.count();
        while (next < end) {
            ObservationLog.Batch batch = log.since(next, (int) Math.min(CHUNK, end - next));
            missed += batch.missed();
            long number = batch.first();
            for (Observation observation : batch.observations()) {
                if (!news.tells(number++, observation)) {
                    take(observation);
                }
            }
            next = batch.next();
        }
        news.take().forEach(this::take);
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
