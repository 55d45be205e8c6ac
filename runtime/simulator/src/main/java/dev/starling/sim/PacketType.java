package dev.starling.sim;

/** The packet types that a NAT distinguishes. */
enum PacketType {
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

    boolean tcp() {
        return this != DATAGRAM;
    }
}
