package dev.starling.libp2p;

/** The source of an address, from most to least trusted. */
public enum AddressKind {
    /** A dial to the address has reached the peer. */
    CONFIRMED,
    /** The address is in the peer's signed peer record. */
    CERTIFIED,
    /** The address was reported without proof, possibly by the peer itself. */
    LEARNED
}
