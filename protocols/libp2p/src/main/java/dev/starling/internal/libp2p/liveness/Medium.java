package dev.starling.internal.libp2p.liveness;

/** The kinds of connection that a network may treat differently. The order is part of the probe protocol. */
public enum Medium {
    QUIC,
    /** TCP, and every other direct transport. */
    TCP,
    CIRCUIT
}
