package dev.starling.doors;

import dev.starling.core.Endpoint;
import org.jspecify.annotations.Nullable;

/** The next step of an exchange with the router: another request, or a result. */
sealed interface Step {
    /**
     * Sends a request and continues with its response.
     *
     * @param call true for an HTTP request over TCP; false for a datagram, which is retransmitted
     * @param port the router's port
     */
    record Ask(boolean call, int port, byte[] question, Answer answered) implements Step {}

    /** Computes the next step from received data, or returns null if the data is not a response to the request. */
    interface Answer {
        @Nullable
        Step then(byte[] data, long nowNs);
    }

    /** The port is mapped. */
    record Granted(Endpoint outer, int leaseSeconds) implements Step {}

    /** The operation has succeeded. For a probe, this means that the router supports the protocol. */
    record Done() implements Step {}

    /** The router does not support the protocol, or has refused the request. */
    record Refused(String reason) implements Step {}
}
