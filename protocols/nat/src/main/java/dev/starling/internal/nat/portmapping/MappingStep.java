package dev.starling.internal.nat.portmapping;

import dev.starling.core.Endpoint;
import org.jspecify.annotations.Nullable;

/** The next step of an exchange with the router: another request, or a result. */
sealed interface MappingStep {
    /**
     * Sends a request and continues with its response.
     *
     * @param http true for an HTTP request over TCP; false for a datagram, which is retransmitted
     * @param port the router's port
     */
    record Request(boolean http, int port, byte[] payload, ResponseHandler handler) implements MappingStep {}

    /** Computes the next step from received data, or returns null if the data is not a response to the request. */
    interface ResponseHandler {
        @Nullable
        MappingStep handle(byte[] data, long nowNs);
    }

    /** The port is mapped. */
    record Granted(Endpoint external, int leaseSeconds) implements MappingStep {}

    /** The operation has succeeded. For a probe, this means that the router supports the protocol. */
    record Done() implements MappingStep {}

    /** The router does not support the protocol, or has refused the request. */
    record Refused(String reason) implements MappingStep {}
}
