package dev.starling.internal.srp.peers;

/**
 * The level at which a peer has proven that it owns its id (docs/protocol/srp.md §17), in increasing order of strength.
 */
public enum IdentityProof {
    /** The peer only claims the id, as reference peers do. */
    NONE,
    /** The id's key has signed this peer's ping, but a man in the middle may have relayed it. */
    SIGNED,
    /** The key has also signed an address that rules out a man in the middle. */
    PLACED
}
