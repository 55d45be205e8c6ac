package dev.starling.internal.libp2p.discovery;

import dev.starling.internal.libp2p.discovery.wire.DnsDecoder;
import java.util.Locale;

/** The reason why received mDNS data was dropped. Every reason has a counter and a test. */
enum MdnsRejection {
    /** The datagram is not a valid DNS message, or exceeds a limit of {@link DnsDecoder}. */
    MALFORMED,
    /** The sender is not on the local link. */
    NOT_LOCAL,
    /** The sender or the link as a whole has exceeded its rate limit. */
    RATE,
    /** A {@code dnsaddr} attribute is not the address of a peer on the local network. */
    BAD_ADDRESS,
    /** A table is full. */
    TABLE_FULL,
    /** The datagram came from a socket that is not attached. */
    NO_LINK;

    /** Returns the name used in counters, in lower case with dashes. */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
