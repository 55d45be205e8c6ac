package dev.starling.resumable;

import dev.starling.peer.Connection;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A stream that continues on another connection when its path fails. Meanwhile, reads and writes block as they do for a slow peer, so
 * a {@linkplain #timeout timeout} still applies. If the stream does not resume in time, they fail with {@code CLOSED}. If the other
 * side has restarted or denies access, they fail with {@code RESET}. Only Starling implements this interface.
 */
public interface ResumableStream extends Stream {
    /** The states of a stream. */
    enum State {
        /** The stream has a working connection, or has lost it less than a second ago. */
        CONNECTED,
        /** The stream is waiting to resume. */
        WAITING,
        /** The stream has finished or failed. Data that has arrived may still be readable. */
        ENDED
    }

    /** Returns the connection that carries this stream now, or the last one that did. */
    @Override
    Connection connection();

    /** Returns the current state, without blocking. */
    State state();

    /** Returns the time for which this stream waits to resume. Once the other side has responded, it is the smaller of the two values. */
    Duration resumeTimeout();

    /**
     * Blocks until the remote peer has received all bytes that were written, which its application may not have read yet. The
     * {@linkplain #timeout timeout} applies to the whole call.
     *
     * @throws dev.starling.peer.PeerException with {@code TIMEOUT}, or with the stream's failure if some bytes were not acknowledged
     */
    void awaitDelivery();

    /**
     * Adds a listener for changes of the state. It runs on the host's event loop and must not block. If the state is not
     * {@code CONNECTED}, the listener is first called with the current one.
     */
    void onStateChange(Consumer<? super State> listener);

    /**
     * Sets a condition that is checked each time that the remote peer asks to resume an inbound stream. If it is false, the stream
     * is reset. It runs on an event loop and must not block. A peer with another id can never resume the stream.
     */
    void resumeOnlyIf(BooleanSupplier allowed);

    /**
     * Sets a step that runs before each check of the {@linkplain #resumeOnlyIf condition}, for example to learn of a revocation. It runs on
     * a thread of its own, and may block for a few seconds while the remote peer waits. After an outage, an inbound stream with such a step
     * must resume even if its connection has survived, unless that is a circuit with a limit. This method does not block.
     */
    void beforeResuming(Runnable step);
}
