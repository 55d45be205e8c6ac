package dev.starling.internal.nat.portmapping;

import dev.starling.core.IpAddress;

/** A NAT-PMP message (RFC 6886 §3). */
sealed interface NatPmpMessage {
    /** A request for the router's external address. */
    record AddressRequest() implements NatPmpMessage {}

    /**
     * A request to map a port.
     *
     * @param externalPort the suggested external port; 0 for any
     * @param leaseSeconds the requested lease; 0 deletes the mapping
     */
    record MapRequest(PortMapping localPort, int externalPort, int leaseSeconds) implements NatPmpMessage {}

    /**
     * The response with the external address.
     *
     * @param epochSeconds the time since the router's mapping table was initialized
     */
    record AddressResponse(long epochSeconds, IpAddress external) implements NatPmpMessage {}

    /** The response that confirms a mapping, or its deletion if the lease is 0. */
    record MapResponse(long epochSeconds, PortMapping localPort, int externalPort, int leaseSeconds)
            implements NatPmpMessage {}

    /**
     * An error response.
     *
     * @param opcode the opcode of the request: 0 address, 1 UDP, 2 TCP
     * @param result the result code: 1 unsupported version, 2 not authorized, 3 network failure, 4 out of resources, 5
     *     unsupported opcode
     */
    record ErrorResponse(int opcode, int result, long epochSeconds) implements NatPmpMessage {}
}
