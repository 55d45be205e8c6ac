package dev.starling.testbed.overlay;

import dev.starling.testbed.observe.Edge;
import java.util.List;

/**
 * A recent state of an overlay, for visualization.
 *
 * @param timeMs the world time
 * @param peers the running peers, by number
 * @param links the mesh or neighbour links, with the lower number first; empty if nearly all pairs are linked
 * @param walks the searches or the message of the current round
 * @param cut a description of the partition, or an empty string
 * @param rounds the completed rounds, oldest first
 */
public record OverlayPicture(
        String world,
        OverlayKind kind,
        double timeMs,
        List<Node> peers,
        List<Edge> links,
        List<Walk> walks,
        String cut,
        List<OverlayRound> rounds) {
    /**
     * A peer.
     *
     * @param place its position from 0 to 1, which follows from its key if the overlay has a key space
     * @param hostile whether it is malicious
     * @param score the mean score that its neighbours give it, or NaN if the overlay has no scores
     */
    public record Node(int number, double place, boolean hostile, double score) {}

    /**
     * The progress of a search or a message.
     *
     * @param number its number within the round, from 1
     * @param from the peer that started it
     * @param what a human-readable description, such as {@code peer 7}
     * @param target its target in the key space, or NaN for a broadcast
     * @param done whether it has ended
     * @param outcome a human-readable result, which is empty until it has ended
     */
    public record Walk(
            int number, int from, String what, double target, List<Step> steps, boolean done, String outcome) {}

    /**
     * One hop of a search or a message.
     *
     * @param afterMs the time since the start
     * @param from the requester or forwarder
     * @param to the responder or receiver
     * @param hops the hop count
     * @param bits the number of leading bits that the responder's key shares with the target
     */
    public record Step(double afterMs, int from, int to, int hops, int bits) {}
}
