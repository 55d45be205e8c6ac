package dev.starling.internal.host.libp2p;

import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.spi.ApplicationStream;
import dev.starling.peer.PeerException;
import dev.starling.peer.StreamHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs the application's stream handlers on their own threads and ends their streams afterwards. This class is
 * thread-safe.
 */
final class StreamHandlerRunner {
    private final WorldDriver driver;
    private final PeerObservers observers;
    private final FailureReporter failures;
    private final Consumer<String> counter;
    private final AtomicInteger running = new AtomicInteger();
    private final WaitPoint ended;

    /** @param counter receives a code for each handler that fails */
    StreamHandlerRunner(
            WorldDriver driver, PeerObservers observers, FailureReporter failures, Consumer<String> counter) {
        this.driver = driver;
        this.observers = observers;
        this.failures = failures;
        this.counter = counter;
        ended = driver.waitPoint();
    }

    void serve(ApplicationStream stream, StreamHandler handler) {
        running.incrementAndGet();
        driver.spawn(stream.protocol() + " " + stream.connection().number(), () -> {
            try {
                run(stream, handler);
            } finally {
                running.decrementAndGet();
                ended.signal();
            }
        });
    }

    private void run(ApplicationStream stream, StreamHandler handler) {
        try {
            serveObserved(stream, handler);
            if (stream.isClosing()) {
                stream.end();
            } else {
                stream.close();
            }
        } catch (Exception e) {
            // The stream's java.io views wrap its exceptions.
            if ((e instanceof IOException ? e.getCause() : e) instanceof PeerException broken) {
                if (stream.isClosing()) {
                    stream.end();
                } else {
                    stream.reset();
                }
                counter.accept("handler-" + broken.code().name().toLowerCase(Locale.ROOT));
            } else {
                stream.reset();
                counter.accept("handler-failed");
                failures.report("the handler of " + stream.protocol(), e);
            }
        }
    }

    private void serveObserved(ApplicationStream stream, StreamHandler handler) throws Exception {
        observers.handlerStarted(stream.connection(), stream.number());
        try {
            handler.serve(stream);
        } catch (Exception e) {
            observers.handlerFailed(e);
            throw e;
        } finally {
            observers.handlerEnded();
        }
    }

    /** Blocks until no handler is running. Returns false if the timeout elapses first. */
    boolean awaitNone(Duration timeout) {
        return ended.await(() -> running.get() == 0, timeout);
    }
}
