package dev.starling.internal.host;

import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The services that a world provides to one peer: sockets, threads, waiting and error reporting. All methods may be
 * called from any thread, including event loops, unless they state otherwise.
 */
public interface WorldDriver {
    /**
     * Returns this peer's datagram driver.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the world does not support datagrams
     */
    default DatagramDriver datagrams() {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "this world does not support datagrams (UDP); use RealWorld or SimulatedWorld");
    }

    /** Runs application code, which may block, on a new thread. A simulation schedules the thread deterministically. */
    void spawn(String name, Runnable body);

    /**
     * Returns a task that interrupts the calling thread, which {@link #spawn} has started. The task may be run on any thread. A
     * simulation delivers the interrupt in that thread's next turn.
     */
    default Runnable interrupter() {
        return Thread.currentThread()::interrupt;
    }

    /**
     * Returns the threads that compute for the event loops, whose tasks must not block. A simulation has none, and computes everything on its
     * loops.
     */
    default @Nullable Executor computingThreads() {
        return null;
    }

    /** Returns a new {@link WaitPoint}. */
    WaitPoint waitPoint();

    /** Returns whether the calling thread may wait at a {@link WaitPoint}, which an event loop must not do. */
    default boolean mayBlock() {
        return true;
    }

    /** Returns the world's counters for this peer: datagrams, bytes and socket drops by reason. */
    SortedMap<String, Long> counters();

    /**
     * Returns the agent version that the peer sends in the identify protocol, which must begin with {@code starling/}. The default names no
     * build, so that a simulated run does not depend on the commit.
     */
    default String agentVersion() {
        return "starling/sim";
    }

    /**
     * Reports a problem that no caller can be notified of to the world's failure handler. The problem also appears in
     * counters.
     *
     * @param what a description of the problem, with the relevant values
     * @param why the cause, as far as it is known
     */
    default void warn(String what, String why) {}

    /** Like {@link #warn(String, String)}, for a cause that has a code. */
    default void warn(String what, PeerException cause) {
        warn(what, String.valueOf(cause.getMessage()));
    }

    /**
     * Logs the start or the end of a lasting problem that the peer keeps working on, such as an unreachable bootstrap peer.
     *
     * @param level {@code WARNING} for the start, and {@code INFO} for the end
     */
    default void logProblem(System.Logger.Level level, String message) {}

    /**
     * Reports that one of this peer's machines has thrown an exception, which is a bug. The world should report it and
     * close the peer. Called on the machine's event loop.
     *
     * @param cause the exception
     */
    default void broken(Throwable cause) {
        warn(
                "a peer broke an invariant (an internal consistency check failed), which is a defect"
                        + " of Starling; please report it",
                cause.toString());
    }

    /**
     * Returns this peer's byte stream driver, which is created on the first call.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the world does not support byte streams
     */
    default LinkDriver links() {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "this world does not support byte streams (TCP); use RealWorld or SimulatedWorld");
    }

    /**
     * Closes the sockets and blocks until the event loop has stopped. This method is idempotent and must not be called
     * on that loop.
     */
    void close();
}
