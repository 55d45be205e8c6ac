package dev.starling.internal.srp;

import java.util.Locale;

/** The reason why an incoming or outgoing packet was dropped. Every reason has a counter and a test. */
public enum SrpRejection {
    /** The datagram does not start with SRP's magic bytes. */
    BAD_MAGIC,
    /** The datagram is the single byte that opens a NAT port. This is not an error. */
    PORT_OPENER,
    /** The type byte is outside 1…8. */
    BAD_TYPE,
    /** The datagram ends inside a field. */
    TRUNCATED,
    /** A field is longer than its maximum. */
    FIELD_TOO_LONG,
    /** The JSON body or binary summary is malformed, incomplete, or has unknown keys. */
    BAD_BODY,
    /** The version is not 6. */
    BAD_VERSION,
    /** The packet comes from this peer itself. */
    SELF,
    /** The packet has been seen before. */
    DUPLICATE,
    /** The sender exceeds its rate limit. */
    RATE,
    /** The packet id does not match the content. */
    BAD_ID,
    /** A fragment's predecessor is missing, and the buffer for such fragments is full. */
    PEN_FULL,
    /** The local NAT type is not known yet, or the sender of a JOIN does not know its own. */
    NOT_READY,
    /** The packet comes from or refers to an unknown peer. */
    UNKNOWN_PEER,
    /** The packet is an unsolicited introduction or response. */
    UNSOLICITED,
    /** The packet's timestamp is too old, or a message to one peer has waited too long in the send queue. */
    STALE,
    /** The packet has reached the hop limit. */
    HOPS,
    /** The packet is for a group that is not joined. */
    NOT_JOINED,
    /** The body cannot be decrypted with the group's key. */
    UNSEALABLE,
    /** The fragments are inconsistent, or too many messages are being reassembled. */
    BAD_COMPOSITION,
    /** The cache quota of the cluster or sender is exhausted. */
    CACHE_QUOTA,
    /** There are enough connections, or the peer table is full. */
    ENOUGH_PEERS,
    /** A peer has named a port or address that must not be contacted. */
    BAD_ADDRESS,
    /** Sending would exceed the amplification limit for an unvalidated address. */
    AMPLIFICATION,
    /** The send queue is full. */
    QUEUE_FULL,
    /** A reference peer accepts no more packets in this minute. */
    PEER_QUOTA,
    /** An internal table is full. */
    TABLE_FULL;

    /** Returns the name used in counters and JSON, in lower case with dashes. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
