package dev.starling.nat;

/** Who may send in through a mapping of a NAT (RFC 4787, section 5). */
public enum Filtering {
    /** Anybody. */
    ENDPOINT_INDEPENDENT,
    /** Any port of an address that was sent to. */
    ADDRESS_DEPENDENT,
    /** Only an address and port that was sent to. */
    ADDRESS_AND_PORT_DEPENDENT;

    /**
     * The filtering that a test has shown.
     *
     * @param strangers whether a datagram came in from where nothing had been sent to
     * @param otherPorts whether one came in from an address that had been sent to, but from another of its ports
     */
    public static Filtering of(boolean strangers, boolean otherPorts) {
        if (strangers) {
            return ENDPOINT_INDEPENDENT;
        }
        return otherPorts ? ADDRESS_DEPENDENT : ADDRESS_AND_PORT_DEPENDENT;
    }
}
