package dev.starling.internal.simulator.link;

/** The packet types that a NAT distinguishes. */
public enum PacketType {
    /** A UDP datagram. */
    DATAGRAM,
    /** The first TCP segment of a connection in either direction. */
    SYN,
    /** Any other TCP segment. */
    SEGMENT,
    /** A TCP segment with the FIN flag. */
    FIN,
    /** A TCP segment with the RST flag. */
    RESET;

    public boolean tcp() {
        return this != DATAGRAM;
    }
}
