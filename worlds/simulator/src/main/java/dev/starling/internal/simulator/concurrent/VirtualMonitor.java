package dev.starling.internal.simulator.concurrent;

import dev.starling.internal.host.Uninterrupted;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A wait point with the JDK's conventions for timeouts and interruption. */
final class VirtualMonitor {
    static final long FOREVER = Long.MAX_VALUE;

    private final WaitPoint point;

    VirtualMonitor(HandlerScheduler scheduler) {
        point = scheduler.waitPoint();
    }

    boolean await(BooleanSupplier done, long timeoutNs) throws InterruptedException {
        try {
            return block(done, timeoutNs);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED && Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    void awaitUninterruptibly(BooleanSupplier done) {
        Uninterrupted.get(() -> block(done, FOREVER));
    }

    private boolean block(BooleanSupplier done, long timeoutNs) {
        boolean reached = timeoutNs <= 0 ? done.getAsBoolean() : point.await(done, Duration.ofNanos(timeoutNs));
        if (!reached && timeoutNs == FOREVER) {
            throw new IllegalStateException(
                    "deadlock: the driving thread waits without a timeout, but the simulation has no events left");
        }
        return reached;
    }

    void signal() {
        point.signal();
    }

    static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
