package dev.starling.testbed.overlay;

import dev.starling.testbed.Topology;
import java.util.List;

/**
 * An overlay as it was a moment ago, for those who look on.
 *
 * @param timeMs in the time of its world
 * @param peers that are up, by number
 * @param links between them, the lower number first: a mesh, or neighbours; none where there are as many as pairs
 * @param walks what was looked for or published in the present round
 * @param cut the partition that lies between them, in words; empty for none
 * @param rounds those that are over, the latest last
 */
public record OverlayPicture(
        String world,
        OverlayKind kind,
        double timeMs,
        List<Node> peers,
        List<Topology.Edge> links,
        List<Walk> walks,
        String cut,
        List<OverlayRound> rounds) {
    /**
     * A peer.
     *
     * @param place where it stands, 0 to 1: by its key where the overlay has a space of keys
     * @param hostile whether it works against the others
     * @param score what its neighbours think of it on the average; NaN where there are no scores
     */
    public record Node(int number, double place, boolean hostile, double score) {}

    /**
     * A search or a message on its way.
     *
     * @param number from 1 on in each round
     * @param from whose it is
     * @param what for people, such as {@code peer 7}
     * @param target where in the space of keys it leads; NaN where it leads to all
     * @param done whether nothing more will come
     * @param outcome for people; empty until it is done
     */
    public record Walk(
            int number, int from, String what, double target, List<Step> steps, boolean done, String outcome) {}

    /**
     * One step of it.
     *
     * @param afterMs since it began
     * @param from who asked, or passed it on
     * @param to who has answered, or has it now
     * @param hops how many have led there
     * @param bits for how many leading bits the key of who answered is that which is looked for
     */
    public record Step(double afterMs, int from, int to, int hops, int bits) {}
}
