package dev.starling.overlay.swarming;

import dev.starling.internal.torrent.swarm.Slots;
import java.util.BitSet;

/** The state that a swarm peer holds for one neighbour. */
final class SwarmNeighbour implements Slots.Candidate {
    static final int NONE = -1;

    final int peer;
    BitSet pieces = new BitSet();
    /** Whether the neighbour is interested in this peer. */
    boolean interested;
    /** Whether this peer has declared interest in the neighbour. */
    boolean amInterested;
    /** Whether the neighbour has unchoked this peer. */
    boolean unchokesUs;
    /** Whether this peer has unchoked the neighbour. */
    boolean unchoked;
    /** The number of pieces received from the neighbour in this round. The next field counts the previous round. */
    int receivedThisRound;

    int receivedLastRound;
    /** The piece that this peer has requested from the neighbour. */
    int outgoingRequest = NONE;
    /** The piece that the neighbour has requested from this peer. */
    int incomingRequest = NONE;
    /** The round in which the neighbour was last unchoked, which determines the round-robin order. */
    int lastTurn = NONE;

    SwarmNeighbour(int peer) {
        this.peer = peer;
    }

    @Override
    public int peer() {
        return peer;
    }

    @Override
    public long gave() {
        return (long) receivedThisRound + receivedLastRound;
    }

    @Override
    public int lastTurn() {
        return lastTurn;
    }
}
