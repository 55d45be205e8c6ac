package dev.starling.doors;

import dev.starling.core.Endpoint;
import org.jspecify.annotations.Nullable;

/** How a talk with the router goes on. */
sealed interface Step {
    /**
     * Asks, and goes on with what comes back.
     *
     * @param call over TCP, or else by a datagram, which is repeated
     * @param port the router's
     */
    record Ask(boolean call, int port, byte[] question, Answer answered) implements Step {}

    /** What follows from an answer; null where it is none to this question. */
    interface Answer {
        @Nullable
        Step then(byte[] data, long nowNs);
    }

    /** The port is mapped. */
    record Granted(Endpoint outer, int leaseSeconds) implements Step {}

    /** That is done, or the router speaks this way. */
    record Done() implements Step {}

    /** It does not, or it says no. */
    record Refused(String reason) implements Step {}
}
