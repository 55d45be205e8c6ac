package dev.starling.internal.host.transport;

import dev.starling.core.IpAddress;

/** How a dial appears to the remote side and to the NATs on the way. A transport ignores a choice of ports that it lacks. */
public sealed interface DialMode {
    /** The modes without a parameter. */
    enum Kind implements DialMode {
        USUAL,
        /** A remote peer may have supplied the address. It could belong to a third party, so little is sent until it responds. */
        UNTRUSTED,
        /** From a listening port. If the remote peer dials that port at the same time, both NATs take the packets for responses. */
        FROM_LISTEN_PORT,
        /**
         * The passive side of a hole punch. With TCP, the connection comes from a simultaneous open. With QUIC, this side only opens its
         * NAT, and its listener accepts the remote peer's dial.
         */
        ACCEPT_HOLE_PUNCH,
        /** Never from a listening port, so that the remote NAT sees a connection that matches none of its mappings. */
        FROM_ANY_PORT,
        /** Like {@link #FROM_ANY_PORT}. A transport with its own security also authenticates with a key other than this peer's. */
        ANONYMOUS
    }

    /** From a free local port, whose earlier traffic has opened a NAT mapping to the address. */
    record FromPort(int port) implements DialMode {}

    /** Only from one local IP address, such as that of a VPN interface. */
    record FromAddress(IpAddress ip) implements DialMode {}
}
