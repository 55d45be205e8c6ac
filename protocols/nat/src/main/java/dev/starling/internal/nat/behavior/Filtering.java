package dev.starling.internal.nat.behavior;

/** The filtering behaviour of a NAT, which determines the senders that may use a mapping (RFC 4787, section 5). */
public enum Filtering {
    /** Any sender may use the mapping. */
    ENDPOINT_INDEPENDENT,
    /** Any port of an IP address that the internal endpoint has sent to may use the mapping. */
    ADDRESS_DEPENDENT,
    /** Only an address and port that the internal endpoint has sent to may use the mapping. */
    ADDRESS_AND_PORT_DEPENDENT;

    /**
     * Returns the behaviour that a test has shown.
     *
     * @param otherAddresses whether a datagram arrived from an address that had not been sent to
     * @param otherPorts whether a datagram arrived from a different port of an address that had been sent to
     */
    public static Filtering of(boolean otherAddresses, boolean otherPorts) {
        if (otherAddresses) {
            return ENDPOINT_INDEPENDENT;
        }
        return otherPorts ? ADDRESS_DEPENDENT : ADDRESS_AND_PORT_DEPENDENT;
    }
}
