package dev.starling.internal.srp;

/** A limit at which an {@link SrpMachine} refuses, evicts or loses something. Later versions may add constants. */
public enum SrpLimit {
    /** A peer was refused or evicted, because the peer table is full. The value counts peers. */
    PEERS,
    /** A configured bootstrap peer was ignored. The value counts bootstrap peers. */
    BOOTSTRAP_PEERS,
    /** An introduction was ignored. The value counts simultaneous connection attempts. */
    CONNECTION_ATTEMPTS,
    /** A peer has more groups than are remembered for it. The value counts groups. */
    GROUPS_OF_PEER,
    /** The longest list of a peer's groups was shortened. The value counts the groups in all lists. */
    MEMBERSHIPS,
    /** A datagram was dropped on arrival. The value counts datagrams per second from one endpoint. */
    RECEIVE_RATE,
    /** A JOIN was dropped on arrival. The value counts JOINs per second from one peer. */
    JOIN_RATE,
    /** An introduction was left out. The value counts introduced pairs per second. */
    INTRODUCTION_RATE,
    /** A packet was withheld from a reference peer. The value counts packets per minute. */
    REFERENCE_QUOTA,
    /** A datagram was dropped from the send queue. The value counts datagrams. */
    SEND_QUEUE,
    /** A message to one peer was dropped from the send queue. The value is its maximum wait in milliseconds. */
    UNICAST_WAIT,
    /** A publication was refused. The value counts the local packets that wait to be sent. */
    OUTBOX,
    /** A packet was evicted from the cache or not admitted to it. The value is the cache's size in bytes. */
    CACHE,
    /** A local message was evicted before another peer was known to hold it. The value is the cache's size in bytes. */
    UNCONFIRMED_EVICTED,
    /** A local message expired before another peer was known to hold it. The value is its lifetime in milliseconds. */
    UNCONFIRMED_EXPIRED,
    /** The holders of a publication are no longer determined. The value counts publications. */
    TRACKED_PUBLICATIONS,
    /** A fragment or an incomplete message was dropped. The value counts the entries of its buffer. */
    REASSEMBLY,
    /** The repair of missed packets was left to a later comparison. The value counts the entries of its queue. */
    REPAIRS,
    /** A message of a strict group was withheld as expired. The value is the tolerated clock skew in milliseconds. */
    CLOCK_SKEW;

    /**
     * The events that one limit has caused.
     *
     * @param value the limit's value at the latest event, in the unit that its constant states
     */
    public record Reached(SrpLimit limit, long value, long events) {}
}
