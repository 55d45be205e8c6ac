package dev.starling.internal.nat.behavior;

/**
 * The mapping behaviour of a NAT, which determines the datagrams of one internal endpoint that share an external
 * endpoint (RFC 4787, section 4.1).
 */
public enum Mapping {
    /** All datagrams share one external endpoint, so other peers can use the endpoint that a reflector observes. */
    ENDPOINT_INDEPENDENT,
    /** Datagrams to the same IP address share an external endpoint. */
    ADDRESS_DEPENDENT,
    /** Datagrams to the same address and port share an external endpoint. */
    ADDRESS_AND_PORT_DEPENDENT;

    /**
     * Returns whether peers observe a different endpoint than a reflector does, as with a "hard" or "symmetric" NAT.
     */
    public boolean isHard() {
        return this != ENDPOINT_INDEPENDENT;
    }
}
