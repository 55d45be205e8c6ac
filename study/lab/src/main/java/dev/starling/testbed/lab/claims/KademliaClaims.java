package dev.starling.testbed.lab.claims;

import dev.starling.testbed.lab.Claim;
import dev.starling.testbed.lab.Claim.Point;
import dev.starling.testbed.lab.Claim.Relation;
import dev.starling.testbed.lab.Claim.Verdict;
import dev.starling.testbed.lab.ClaimSource;
import dev.starling.testbed.lab.EclipseExperiment;
import dev.starling.testbed.lab.KademliaExperiment;
import dev.starling.testbed.lab.KademliaHopsExperiment;
import java.util.ArrayList;
import java.util.List;

/** Claims about Kademlia. */
public final class KademliaClaims implements ClaimSource {
    private static final int BUCKET = 20;

    @Override
    public List<Claim> claims() {
        return List.of(hops(), churn(), eclipse());
    }

    private static Claim hops() {
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {1000, 10_000, 100_000}) {
            double expected = KademliaHopsExperiment.expectedHops(peers, BUCKET);
            points.add(new Point(
                    "N=" + peers,
                    Math.log10(peers),
                    new KademliaHopsExperiment(peers, 10, 3, 200),
                    3,
                    "hopsMean",
                    expected,
                    Relation.EQUAL,
                    0.15 * expected));
        }
        return new Claim(
                "kademlia-hops",
                "Kademlia finds any node in a number of hops that grows with the logarithm of the network",
                "Maymounkov and Mazières 2002",
                "log2 N divided by the bits that a hop gains: 1 + Σ (1 − (1 − 2^−j)^k)",
                "k = 20, 10 at once on 3 paths, full buckets, equal latencies",
                "15 %",
                "log10 N",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim churn() {
        KademliaExperiment halved = new KademliaExperiment(300, 0.5, 10, 200);
        return new Claim(
                "kademlia-churn",
                "Nodes are found although half of the network leaves in an hour",
                "Starling",
                "99 % of the searches",
                "300 members, 50 % an hour for 10 minutes, as many join",
                "0.01",
                "churn",
                List.of(new Point("50 % an hour", 0.5, halved, 2, "found", 1, Relation.AT_LEAST, 0.01)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim eclipse() {
        return new Claim(
                "kademlia-eclipse",
                "Twenty nodes with IDs generated close to a key cannot hide the records stored there",
                "Starling",
                "95 % of the searches for a provider with the defence",
                "300 members, 20 hostile ones, half of the searches for what was provided after they came",
                "0.05",
                "hostile members",
                List.of(new Point(
                        "20", 20, new EclipseExperiment(300, 20, true, 50), 2, "success", 1, Relation.AT_LEAST, 0.05)),
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
