package dev.starling.peer;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What is left of a connection that its relay carries only for some time, or for some bytes. A {@link Stream#write} that cannot arrive
 * any more takes nothing and fails with {@code LIMITED}. Safe to use from any thread.
 */
public interface RelayLimit {
    /** For how long streams can still be written to; empty where time is not limited. */
    Optional<Duration> timeLeft();

    /** How much they can still take, less some 40 bytes a write; what the other side sends counts too. Empty where bytes are not limited. */
    OptionalLong bytesLeft();

    /**
     * Resolves when three quarters of the time or of the bytes are used up, with words for people: the moment to bring streams to an end.
     * From then on {@link Peer#open} takes another connection. Fails with {@code CLOSED} where the connection has ended before.
     */
    Pending<String> nearlyReached();
}
