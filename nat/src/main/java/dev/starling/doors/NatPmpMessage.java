package dev.starling.doors;

import dev.starling.core.IpAddress;

/** What is said in NAT-PMP (RFC 6886 §3). */
sealed interface NatPmpMessage {
    /** What is your outer address? */
    record AddressWanted() implements NatPmpMessage {}

    /**
     * Map this port.
     *
     * @param outerPort the one that is wished for; 0 for any
     * @param leaseSeconds 0 deletes
     */
    record MappingWanted(Door door, int outerPort, int leaseSeconds) implements NatPmpMessage {}

    /** @param epochSeconds how long the router has kept its mappings */
    record Address(long epochSeconds, IpAddress outer) implements NatPmpMessage {}

    /** A port is mapped, or no longer where the lease is 0. */
    record Mapping(long epochSeconds, Door door, int outerPort, int leaseSeconds) implements NatPmpMessage {}

    /**
     * No.
     *
     * @param opcode of the question: 0 address, 1 UDP, 2 TCP
     * @param result 1 version, 2 not authorized, 3 network failure, 4 out of resources, 5 unknown opcode
     */
    record Refused(int opcode, int result, long epochSeconds) implements NatPmpMessage {}
}
