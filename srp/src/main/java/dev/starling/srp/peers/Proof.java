package dev.starling.srp.peers;

/** How far a peer has shown that its id is its own (docs/protocol/srp.md §17); each is worth more than those before. */
public enum Proof {
    /** It only says so, as reference peers do. */
    NONE,
    /** The key of that id has signed our ping; somebody in between may have passed it on. */
    SIGNED,
    /** It has also signed an address that shows that nobody is in between. */
    PLACED
}
