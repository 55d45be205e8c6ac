package dev.starling.internal.transfer.web;

import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.transfer.web.FilePage.Visitor;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Notifies the browsers of a {@link FilePage} of its end by long polling, because a script cannot distinguish a closed
 * port from a lost network. The response has status 410 after the end, and 200 before it. It also names a download that
 * has failed, because a browser does not tell the page about that.
 */
final class EndNotifier implements AutoCloseable {
    /** This is half of the connections that one address may have. Further requests are answered at once. */
    private static final int HELD_MAX = 16;

    private static final Duration HOLD = Duration.ofSeconds(20);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final Semaphore slots = new Semaphore(HELD_MAX);
    private final Map<Visitor, CountDownLatch> held = new ConcurrentHashMap<>();
    private volatile boolean ended;

    /** Holds a request until the end, or until the visitor's next one, so that reloads do not use up connections. */
    void answer(HttpExchange exchange, Visitor visitor) throws IOException {
        if (!slots.tryAcquire()) {
            respond(exchange, visitor);
            return;
        }
        CountDownLatch release = new CountDownLatch(1);
        try {
            CountDownLatch previous = held.put(visitor, release);
            if (previous != null) {
                previous.countDown();
            }
            if (!ended && !visitor.hasFailedDownload()) {
                release.await(HOLD.toMillis(), TimeUnit.MILLISECONDS);
            }
            respond(exchange, visitor);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            held.remove(visitor, release);
            slots.release();
        }
    }

    /** Answers a visitor's held request at once. */
    void wake(Visitor visitor) {
        CountDownLatch release = held.get(visitor);
        if (release != null) {
            release.countDown();
        }
    }

    private void respond(HttpExchange exchange, Visitor visitor) throws IOException {
        boolean over = ended;
        FilePage.respondText(
                exchange,
                over ? 410 : 200,
                over ? "ended" : "failed=" + PageDownloads.encoded(visitor.takeFailedDownload()));
    }

    /** Answers the held requests, and waits until the responses are written. */
    @Override
    public void close() {
        ended = true;
        held.values().forEach(CountDownLatch::countDown);
        try {
            if (slots.tryAcquire(HELD_MAX, FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                slots.release(HELD_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
