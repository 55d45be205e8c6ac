package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.Theory;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import java.util.ArrayList;
import java.util.List;

/** Claims about broadcast trees. */
public final class TreeClaims implements ClaimSource {
    private static final int N = 1000;

    @Override
    public String subject() {
        return "Broadcast trees";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("E", "the number of links"),
                new Symbol("d", "the degree: the number of links per peer"),
                new Symbol("δ", "the fraction of peers that fail"),
                new Symbol(
                        "u",
                        "the probability that a link does not lead to the giant component, which solves u = δ + (1 −"
                                + " δ)u^(d−1)"),
                new Symbol("redundancy", "the copies per receiver, minus 1"),
                new Symbol(
                        "STP, RSTP, BPDU",
                        "Ethernet's Spanning Tree Protocol, its rapid version, and their control message"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(
                optimal(),
                fragile(),
                reconfiguration(),
                failover(),
                rapid(),
                rapidRoot(),
                plumtreeCost(),
                plumtreeHeals(),
                plumtreeOptimizes());
    }

    private static Experiment tree(String protocol, double dead, String... options) {
        return experiment(
                "tree --graph regular:6 --peers", N, "--protocol", protocol, "--dead", dead, String.join(" ", options));
    }

    private static Claim optimal() {
        List<Point> points = new ArrayList<>();
        for (String protocol : List.of("stp", "rstp", "plumtree", "bfs")) {
            points.add(new Point(protocol, 0, tree(protocol, 0), 3, "redundancy", 0, Relation.EQUAL, 1e-9));
        }
        return new Claim(
                "tree-optimal",
                "A spanning tree is optimal: N − 1 copies reach N peers",
                Citations.ATTIYA,
                "a redundancy of 0",
                "N = 1,000, d = 6; STP, RSTP, Plumtree after its first item, and a breadth-first tree",
                "none",
                "protocol",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim fragile() {
        List<Point> points = new ArrayList<>();
        for (double dead : new double[] {0.01, 0.05, 0.1, 0.2, 0.3}) {
            // The sum over depths varies little within a graph family, so seed 1 represents all seeds.
            LazyDouble theory = new LazyDouble(() -> tree("bfs", dead).run(1).number("theory"));
            points.add(new Point(
                    "dead=" + dead, dead, tree("bfs", dead), 200, "reach", theory, Relation.EQUAL, () -> 0.03));
        }
        return new Claim(
                "tree-fragile",
                "A spanning tree is not fault tolerant",
                Citations.PLUMTREE + "; formula derived by Starling",
                "a fraction [1 + Σ (1 − δ)^depth] / [N(1 − δ)] of the live peers is reached, with the sum over"
                        + " all peers but the root",
                "breadth-first trees of random graphs, N = 1,000, d = 6, δ = 1 % to 30 %",
                "0.03",
                "fraction δ of failed peers",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim reconfiguration() {
        List<Point> points = new ArrayList<>();
        for (double dead : new double[] {0, 0.1, 0.3}) {
            points.add(new Point(
                    "dead=" + dead, dead, tree("stp", dead), 3, "convergenceMs", 50_000, Relation.AT_MOST, 500));
        }
        return new Claim(
                "stp-reconfigures",
                "STP repairs its tree within 50 s, which is Max Age plus twice the Forward Delay",
                Citations.STP,
                "at most 20 s + 2·15 s",
                "N = 1,000, d = 6, 0 to 30 % of the peers fail at once",
                "0.5 s",
                "fraction δ of failed peers",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    /** Twenty round trips over links of 10 ms. */
    private static final double RAPID_MS = 400;

    private static final double RAPID_WITHIN_MS = 100;
    private static final double HELLOS_MISSED_MS = 6000;

    private static Claim failover() {
        Experiment cut = tree("rstp", 0, "--failure link");
        return new Claim(
                "rstp-failover",
                "When a link fails, RSTP switches to an alternate port within a few round trips, whereas STP"
                        + " takes 30 s",
                Citations.RSTP,
                "at most 20 round trips of 20 ms",
                "N = 1,000, d = 6; a random link of the tree fails, and both ends detect it",
                "0.1 s (5 round trips)",
                "event",
                List.of(rapid("a link cut", 0, cut, "convergenceMs", RAPID_MS)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim rapid() {
        Experiment dead = tree("rstp", 0.1);
        List<Point> points = List.of(
                rapid("from nothing", 0, tree("rstp", 0), "buildMs", RAPID_MS),
                rapid("a tenth dead, seen", 1, tree("rstp", 0.1, "--told on"), "convergenceMs", RAPID_MS),
                rapid("a tenth dead, silent", 2, dead, "convergenceMs", HELLOS_MISSED_MS + RAPID_MS));
        return new Claim(
                "rstp-rapid",
                "RSTP also converges within a few round trips when a thousand bridges start at once, or many"
                        + " of them fail",
                Citations.RSTP,
                "at most 20 round trips of 20 ms, plus three Hello Times if the failures are silent",
                "N = 1,000, d = 6; the initial tree, and 10 % of the peers failing at once",
                "0.1 s (5 round trips)",
                "event",
                points,
                Verdict.DOES_NOT_HOLD,
                "A port sends a burst of six BPDUs and then one per second (TxHoldCount, IEEE 802.1D-2004,"
                        + " 17.13.12). In a network of this size, the seventh change waits for a second. Without that"
                        + " limit, the times are 70 ms, 60 ms and 6.07 s.");
    }

    private static Claim rapidRoot() {
        List<Point> points = List.of(rapid(
                "the root dead, seen", 0, tree("rstp", 0, "--failure root --told on"), "convergenceMs", RAPID_MS));
        return new Claim(
                "rstp-root",
                "RSTP recovers within a few round trips even when the root fails",
                "A common belief, refuted by " + Citations.ELMELEEGY,
                "at most 20 round trips of 20 ms",
                "N = 1,000, d = 6; the root fails, and all its neighbours detect it at once",
                "0.1 s (5 round trips)",
                "event",
                points,
                Verdict.DOES_NOT_HOLD,
                "RSTP counts to infinity. Information about the failed root survives in alternate ports, and"
                        + " circulates until it has passed twenty bridges, at one BPDU per second and port.");
    }

    private static Point rapid(String label, double x, Experiment tree, String number, double atMost) {
        return new Point(label, x, tree, 5, number, atMost, Relation.AT_MOST, RAPID_WITHIN_MS);
    }

    private static Claim plumtreeCost() {
        List<Point> points = List.of(
                new Point(
                        "first item",
                        1,
                        tree("plumtree", 0),
                        5,
                        "redundancyFirst",
                        4 + 6.0 / 999,
                        Relation.EQUAL,
                        1e-6),
                new Point("second item", 2, tree("plumtree", 0), 5, "redundancy", 0, Relation.EQUAL, 1e-9));
        return new Claim(
                "plumtree-cost",
                "Plumtree's first item costs as much as a flood, and each later one as much as a tree",
                Citations.PLUMTREE,
                "a redundancy of (2E − (N − 1))/(N − 1) − 1 for the first item, and then 0",
                "N = 1,000, d = 6, one source",
                "none",
                "item",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim plumtreeHeals() {
        List<Point> points = new ArrayList<>();
        for (double dead : new double[] {0.1, 0.3, 0.5}) {
            double giant = Theory.percolation(6, 1 - dead);
            points.add(new Point(
                    "dead=" + dead, dead, tree("plumtree", dead), 10, "reach", giant, Relation.AT_LEAST, 0.01));
        }
        return new Claim(
                "plumtree-heals",
                "After failures, Plumtree reaches every live peer that a flood would reach, without repairing"
                        + " the overlay",
                Citations.PLUMTREE,
                "a fraction of at least 1 − u^d of the live peers is reached",
                "N = 1,000, d = 6; 10 % to 50 % of the peers fail at once, and the next item is measured",
                "0.01",
                "fraction δ of failed peers",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim plumtreeOptimizes() {
        List<Point> points = new ArrayList<>();
        for (int hops : new int[] {1, 3, 7}) {
            Experiment tree = tree("plumtree", 0.5, "--told on --between 20 --threshold " + hops);
            points.add(new Point(
                    "threshold=" + hops + ", longer", hops, tree, 10, "excessHops", hops, Relation.AT_MOST, 0.5));
            points.add(new Point(
                    "threshold=" + hops + ", copies", hops, tree, 10, "redundancyHealed", 0, Relation.EQUAL, 0.01));
        }
        return new Claim(
                "plumtree-optimizes",
                "Plumtree's optimization keeps the tree's depth within its threshold of the shortest paths,"
                        + " without extra copies",
                Citations.PLUMTREE + ", section 3.8",
                "the depth exceeds the distance to the farthest peer by at most the threshold; a redundancy of" + " 0",
                "N = 1,000, d = 6, one source, thresholds of 1, 3 and 7 hops; half of the peers fail and are"
                        + " detected, and the 22nd item after that is measured",
                "0.5 hops; 0.01 copies",
                "threshold",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
