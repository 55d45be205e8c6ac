package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.Theory;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import java.util.ArrayList;
import java.util.List;

/** Claims about flooding. */
public final class FloodClaims implements ClaimSource {
    @Override
    public String subject() {
        return "Flooding";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("E", "the number of links"),
                new Symbol("d", "the degree: the number of links per peer"),
                new Symbol("T", "the TTL: the hop limit of a message"),
                new Symbol("σ", "the fraction of peers that are alive"),
                new Symbol(
                        "u",
                        "the probability that a link does not lead to the giant component, which solves u = 1 − σ +"
                                + " σu^(d−1)"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(count(), bound(), ritter(), percolation());
    }

    private static Claim count() {
        List<Point> points = new ArrayList<>();
        for (int degree : new int[] {3, 4, 6, 8, 16}) {
            points.add(new Point(
                    "d=" + degree,
                    degree,
                    experiment("flood --peers 10000 --graph", "regular:" + degree),
                    10,
                    "messages",
                    10_000.0 * (degree - 1) + 1,
                    Relation.EQUAL,
                    0.5));
        }
        return new Claim(
                "flood-count",
                "A flood sends two messages over each link, except for the links of one spanning tree, which"
                        + " carry one",
                Citations.ATTIYA,
                "2E − (N − 1) messages, which is N(d − 1) + 1 on a regular graph",
                "N = 10,000, d = 3 to 16, no TTL, no loss",
                "none",
                "degree d",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim bound() {
        List<Point> points = new ArrayList<>();
        for (int ttl = 1; ttl <= 8; ttl++) {
            double tree = 4 * (Math.pow(3, ttl) - 1) / 2;
            points.add(new Point(
                    "T=" + ttl,
                    ttl,
                    experiment("flood --graph regular:4 --peers 10000 --messages 20 --ttl", ttl),
                    5,
                    "reach",
                    tree,
                    Relation.AT_MOST,
                    0.5));
        }
        return new Claim(
                "flood-bound",
                "A flood with a TTL reaches at most as many peers as it would in a tree of the same degree",
                Citations.RITTER + "; the common estimate d^T is corrected here",
                "at most d((d − 1)^T − 1)/(d − 2) peers",
                "N = 10,000, d = 4, T = 1 to 8",
                "none",
                "hop limit T",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim ritter() {
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {1_000, 10_000, 100_000}) {
            points.add(new Point(
                    "N=" + peers,
                    Math.log10(peers),
                    experiment("flood --graph regular:4 --ttl 7 --messages 20 --peers", peers),
                    5,
                    "reach",
                    4372,
                    Relation.EQUAL,
                    43.72));
        }
        return new Claim(
                "ritter-reach",
                "With Gnutella's TTL of 7 and four links per peer, a query reaches 4,372 peers",
                Citations.RITTER,
                "Σ 4·3^i for i < 7, which is 4,372 peers",
                "random regular graphs, d = 4, N = 1,000, 10,000 and 100,000",
                "1 %",
                "network size (log10 N)",
                points,
                Verdict.DOES_NOT_HOLD,
                "The sum assumes a tree. In a graph, paths merge, so a query reaches about 3,550 of 10,000"
                        + " peers. The claimed figure is approached only in much larger networks.");
    }

    private static Claim percolation() {
        List<Point> points = new ArrayList<>();
        for (double dead : new double[] {0.1, 0.3, 0.5, 0.6, 0.7}) {
            points.add(new Point(
                    "dead=" + dead,
                    dead,
                    // The square of the giant component's size, because both source and receiver must be in it.
                    experiment("flood --graph regular:6 --peers 20000 --messages 40 --dead", dead),
                    12,
                    "reachShare",
                    Math.pow(Theory.percolation(6, 1 - dead), 2),
                    Relation.EQUAL,
                    0.03));
        }
        return new Claim(
                "flood-failures",
                "A flood survives the failure of half of the peers, and breaks down when only a fraction 1/(d"
                        + " − 1) is left",
                Citations.CALLAWAY,
                "a fraction (1 − u^d)² of the live peers is reached, because the source and the receiver must"
                        + " both be in the giant component",
                "N = 20,000, d = 6, 10 % to 70 % of the peers failed",
                "0.03",
                "fraction of failed peers",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
