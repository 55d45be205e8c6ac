package dev.starling.internal.torrent.swarm;

/** One peer's claim to an upload slot: its interest, its recent contribution and its last turn. */
final class ChokeState implements Slots.Candidate {
    /**
     * The number of rounds for which a peer stays unchoked. One round of ten seconds is too short to upload a piece.
     */
    private static final int TURN_ROUNDS = 3;

    boolean interested;
    private final int peer;
    private boolean unchoked;
    private int round;
    private int lastTurn = -1;
    private int turnBegan;
    private long receivedThisRound;
    private long receivedLastRound;

    ChokeState(int peer) {
        this.peer = peer;
    }

    boolean isUnchoked() {
        return unchoked;
    }

    /** Chokes the peer or unchokes it for this round, and returns whether that is a change. */
    boolean setUnchoked(boolean value) {
        boolean changed = unchoked != value;
        if (value) {
            turnBegan = changed ? round : turnBegan;
            lastTurn = round;
        }
        unchoked = value;
        return changed;
    }

    void onReceived(int bytes) {
        receivedThisRound += bytes;
    }

    void beginRound(int number) {
        round = number;
    }

    void endRound() {
        receivedLastRound = receivedThisRound;
        receivedThisRound = 0;
    }

    @Override
    public int peer() {
        return peer;
    }

    @Override
    public long gave() {
        return receivedThisRound + receivedLastRound;
    }

    @Override
    public int lastTurn() {
        boolean stays = unchoked && round - turnBegan < TURN_ROUNDS;
        return stays ? Integer.MIN_VALUE : lastTurn;
    }
}
