package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.simulations.KademliaHopsExperiment;
import java.util.ArrayList;
import java.util.List;

/** Claims about Kademlia. */
public final class KademliaClaims implements ClaimSource {
    private static final int BUCKET = 20;

    @Override
    public String subject() {
        return "Kademlia";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(new Symbol("N", "the number of nodes"), new Symbol("k", "the size of a bucket"));
    }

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
                    experiment("kademlia --measure hops --paths 3 --searches 200 --peers", peers),
                    3,
                    "hopsMean",
                    expected,
                    Relation.EQUAL,
                    0.15 * expected));
        }
        return new Claim(
                "kademlia-hops",
                "The number of hops of a Kademlia lookup grows with the logarithm of the network's size",
                Citations.KADEMLIA,
                "log2 N divided by the bits gained per hop, which are 1 + Σ (1 − (1 − 2^−j)^k) over j ≥ 1",
                "k = 20, 10 concurrent requests on 3 disjoint paths, full buckets, equal latencies",
                "15 %",
                "network size (log10 N)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim churn() {
        Experiment halved = experiment("kademlia --peers 300 --churn 0.5 --minutes 10 --searches 200");
        return new Claim(
                "kademlia-churn",
                "Lookups succeed although half of the nodes are replaced per hour",
                "Starling's own claim for the protocol of " + Citations.KADEMLIA,
                "at least 99 % of the lookups succeed",
                "N = 300; for 10 minutes, nodes leave and join at a rate of 50 % per hour",
                "0.01",
                "churn per hour",
                List.of(new Point("50 % an hour", 0.5, halved, 2, "found", 1, Relation.AT_LEAST, 0.01)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim eclipse() {
        return new Claim(
                "kademlia-eclipse",
                "Twenty hostile nodes with ids close to a key cannot hide the records that are stored under it",
                "Starling's own claim against the attack in " + Citations.SRIDHAR,
                "at least 95 % of the provider lookups succeed with the defence enabled",
                "N = 300, 20 hostile nodes; half of the records are published after they have joined",
                "0.05",
                "number of hostile nodes",
                List.of(new Point(
                        "20",
                        20,
                        experiment("kademlia --measure eclipse --peers 300 --hostile 20 --searches 50"),
                        2,
                        "success",
                        1,
                        Relation.AT_LEAST,
                        0.05)),
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
