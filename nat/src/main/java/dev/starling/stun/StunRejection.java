package dev.starling.stun;

import java.util.Locale;

/** Why something that came in was dropped. Every reason has a counter and a test. */
enum StunRejection {
    /** Not a STUN message. */
    MALFORMED,
    /** Not what this side takes: an answer to a server, a request to a client, another method. */
    UNEXPECTED,
    /** The sender's network, or all together, ask too often. */
    RATE,
    /** Nobody can be answered there. */
    BAD_SOURCE,
    /** No request of ours has this id, or not any more: forged, repeated or very late. */
    UNKNOWN_TRANSACTION,
    /** The id is right, but the answer comes from elsewhere or to another socket than it has to. */
    WRONG_SOURCE,
    /** An answer that has to be understood in a part that is not (RFC 8489 §6.3.3). */
    UNKNOWN_ATTRIBUTE,
    /** An answer that is not signed as its request was (RFC 8489 §9.2.5). */
    UNSIGNED;

    /** The name in counters: lower case with dashes. */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
