package dev.starling.internal.host;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * A condition variable that works in the world that created it, in real or virtual time. Implementations are
 * thread-safe.
 */
public interface WaitPoint {
    /**
     * Blocks until {@code done} returns true or {@code timeout} has elapsed on the world's clock. Do not call this on
     * an event loop. In a simulation, a handler yields to the event loop, and the thread that drives the simulation
     * runs the event loop while it waits.
     *
     * @param done the condition, which must be thread-safe and must not block
     * @return the final value of {@code done}
     * @throws dev.starling.peer.PeerException with {@code INTERRUPTED} if the thread is interrupted; its interrupt
     *     status remains set
     */
    boolean await(BooleanSupplier done, Duration timeout);

    /** Makes all waiting threads check their conditions again. May be called from any thread, and does not block. */
    void signal();
}
