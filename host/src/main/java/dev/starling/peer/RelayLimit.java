package dev.starling.peer;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The remaining allowance of a connection through a relay that limits its duration or data volume. A
 * {@link Stream#write} that would exceed the allowance writes nothing and fails with {@code LIMITED}. This type is
 * thread-safe, and its methods do not block.
 */
public interface RelayLimit {
    /** Returns the time for which streams can still be written to, or empty if the relay has no time limit. */
    Optional<Duration> timeLeft();

    /**
     * Returns the number of bytes that the relay will still carry, or empty if it has no byte limit. Both directions
     * count, and each write has about 40 bytes of overhead.
     */
    OptionalLong bytesLeft();

    /**
     * Returns a result that completes with a human-readable message when three quarters of the time or the bytes are
     * used. The application should then finish its streams, and {@link Peer#open} uses another connection. The result
     * fails with {@code CLOSED} if the connection ends first.
     */
    Pending<String> nearlyReached();
}
