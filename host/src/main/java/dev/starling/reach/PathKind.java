package dev.starling.reach;

import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.protocol.HostConnection;
import java.util.Locale;

/** The kind of network path to a peer. */
public enum PathKind {
    /** The connection goes through a relay. */
    RELAYED,
    /** An ordinary dial succeeded, because there is no NAT or because the NAT was already open. */
    DIALED,
    /** TCP simultaneous open: both peers dialed at the same time through their NATs. */
    TCP_OPEN,
    /** UDP hole punching: one peer dialed while the other opened its NAT. */
    PUNCHED,
    /** UDP hole punching that had to probe many ports, as symmetric NATs require. */
    SPRAYED,
    /** One peer dialed a port that the other's router has mapped. */
    MAPPED;

    static PathKind punched(HostConnection connection, boolean sprayed) {
        return !connection.remoteAddress().has(MultiaddrProtocol.UDP) ? TCP_OPEN : sprayed ? SPRAYED : PUNCHED;
    }

    /** Returns the name used in JSON output, in lower case with dashes, such as {@code tcp-open}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
