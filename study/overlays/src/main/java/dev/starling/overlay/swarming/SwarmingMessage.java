package dev.starling.overlay.swarming;

import java.util.BitSet;

/** A message between swarm peers. */
public sealed interface SwarmingMessage {
    /** The sender's bitfield. The set must not be modified. */
    record Pieces(BitSet pieces) implements SwarmingMessage {}

    /** Announces that the sender has obtained a piece. */
    record Have(int piece) implements SwarmingMessage {}

    /** States whether the sender is interested in the receiver's pieces. */
    record Interest(boolean wanted) implements SwarmingMessage {}

    /** Chokes or unchokes the receiver. */
    record Choke(boolean choked) implements SwarmingMessage {}

    /** Requests a piece. */
    record Request(int piece) implements SwarmingMessage {}

    /** Delivers a piece. */
    record Piece(int piece) implements SwarmingMessage {}
}
