package dev.starling.internal.nat.stun;

import java.util.Locale;

/** The reason why a received datagram was dropped. Every reason has a counter and a test. */
enum StunRejection {
    /** The datagram is not a valid STUN message. */
    MALFORMED,
    /**
     * The message does not suit this role: a response sent to a server, a request sent to a client, or an unsupported
     * method.
     */
    UNEXPECTED,
    /** The sender's network, or all senders together, exceeded the rate limit. */
    RATE,
    /** The source endpoint is not one that a response could be sent to. */
    BAD_SOURCE,
    /** No request in flight has this transaction id. The response is forged, duplicated or very late. */
    UNKNOWN_TRANSACTION,
    /** The transaction id matches, but the response came from the wrong source or arrived at the wrong socket. */
    WRONG_SOURCE,
    /** The response has an unknown comprehension-required attribute (RFC 8489 §6.3.3). */
    UNKNOWN_ATTRIBUTE,
    /** The response to an authenticated request lacks a valid MESSAGE-INTEGRITY (RFC 8489 §9.2.5). */
    UNSIGNED;

    /** Returns the name used in counters, in lower case with dashes. */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
