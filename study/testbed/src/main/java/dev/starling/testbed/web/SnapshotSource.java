package dev.starling.testbed.web;

import java.util.List;

/** Supplies the snapshots taken of a testbed. It is called from any thread. */
@FunctionalInterface
public interface SnapshotSource {
    /** A source without snapshots. */
    SnapshotSource NONE = List::of;

    /** Returns the most recent snapshots, newest first. */
    List<Snapshot> snapshots();

    /**
     * One snapshot.
     *
     * @param complete whether all states and channels were reported
     * @param consistent whether no message in it was received before it was sent
     * @param conserved whether the tokens add up
     * @param expected the expected total; {@code found} is the actual one
     * @param missing a description of each peer that did not respond, with the reason
     */
    record Snapshot(
            String id,
            int initiator,
            long startNs,
            long endNs,
            boolean complete,
            boolean consistent,
            boolean conserved,
            long expected,
            long found,
            List<PeerState> processes,
            List<ChannelState> channels,
            List<String> missing) {}

    /**
     * The recorded state of a peer.
     *
     * @param cutNs the time of recording, at which the cut crosses the peer's timeline
     * @param state the state as text
     * @param amount the peer's tokens
     * @param late whether it was reported much later than the others
     */
    record PeerState(int peer, long cutNs, String state, long amount, boolean late) {}

    /** The messages that were in flight from one peer to another. */
    record ChannelState(int from, int to, int messages, long amount) {}
}
