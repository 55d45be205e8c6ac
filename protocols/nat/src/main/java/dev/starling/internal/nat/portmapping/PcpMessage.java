package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;

/** A PCP message, without options (RFC 6887 §7, §11, §14). */
sealed interface PcpMessage {
    /**
     * The payload of a MAP request or response.
     *
     * @param nonce 12 secret bytes that authorize the renewal and deletion of the mapping
     * @param externalPort the suggested or assigned external port; 0 for any
     * @param external the suggested or assigned external address
     */
    record Mapping(Bytes nonce, PortMapping localPort, int externalPort, IpAddress external) {}

    /** An ANNOUNCE request, which probes for a server without changing any state. */
    record AnnounceRequest(IpAddress client) implements PcpMessage {}

    /**
     * A MAP request.
     *
     * @param client our address as the router sees it
     * @param leaseSeconds the requested lease; 0 deletes the mapping
     */
    record MapRequest(IpAddress client, Mapping mapping, int leaseSeconds) implements PcpMessage {}

    /**
     * An ANNOUNCE response.
     *
     * @param epochSeconds the time since the router's mapping table was initialized
     */
    record AnnounceResponse(long epochSeconds) implements PcpMessage {}

    /** The response that confirms a mapping, or its deletion if the lease is 0. */
    record MapResponse(long epochSeconds, Mapping mapping, int leaseSeconds) implements PcpMessage {}

    /**
     * An error response.
     *
     * @param opcode the opcode of the request: 0 ANNOUNCE, 1 MAP
     * @param result the result code; see {@link #reason}
     */
    record ErrorResponse(int opcode, int result, long epochSeconds) implements PcpMessage {}

    /** Describes a result code (RFC 6887 §7.4). */
    static String reason(int result) {
        return switch (result) {
            case 1 -> "the router does not support this protocol version";
            case 2 -> "the router is configured to refuse port mappings";
            case 3 -> "the router rejected the request as malformed";
            case 4 -> "the router does not support the MAP opcode";
            case 7 -> "the router reports a network failure";
            // miniupnpd sends NO_RESOURCES whenever it cannot add a rule.
            case 8 -> "the router cannot add the mapping";
            case 9 -> "the router does not map this transport protocol";
            case 10 -> "this machine has exceeded its quota of mappings on the router";
            case 11 -> "the router cannot provide this port";
            case 12 -> "there is another NAT between this machine and the router";
            default -> "result " + result;
        };
    }
}
