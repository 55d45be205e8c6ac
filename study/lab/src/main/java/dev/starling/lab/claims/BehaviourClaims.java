package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.GraphKind;
import java.util.ArrayList;
import java.util.List;

/** Claims about free riders, reputation, peer removal and anonymity. */
public final class BehaviourClaims implements ClaimSource {

    @Override
    public String subject() {
        return "Robustness, incentives and anonymity";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("d", "the degree: the number of links per peer"),
                new Symbol("φ", "the fraction of free riders, which upload nothing"),
                new Symbol("s", "the number of regular upload slots per peer"),
                new Symbol("λ", "the arrival rate of peers"),
                new Symbol("μ", "a peer's upload rate, in files per second"),
                new Symbol("η", "the fraction of the upload capacity that downloading peers can use"),
                new Symbol("a", "EigenTrust's weight of the pre-trusted peers"),
                new Symbol("p", "the fraction of peers that are spies"),
                new Symbol("q", "the probability that Dandelion's stem ends at a hop"),
                new Symbol("recall", "the fraction of messages whose source the spies identify"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(removal(), titForTat(), noChoking(), qiuSrikant(), eigenTrust(), flood(), dandelion());
    }

    private static Claim removal() {
        GraphKind gnutella = new GraphKind(GraphKind.Kind.POWERLAW, 2.3);
        return new Claim(
                "targeted-removal",
                "Gnutella survives the loss of a random 30 % of its peers, but falls apart without the"
                        + " best-connected 4 %",
                Citations.SAROIU,
                "the largest component has at least 0.9 of the remaining peers in the first case, and at most"
                        + " 0.1 in the second",
                "a power-law graph with exponent 2.3 and a minimum degree of 2, N = 2,000",
                "0.1",
                "fraction of removed peers",
                List.of(
                        new Point(
                                "30 % at random",
                                0.3,
                                new RemovalExperiment(gnutella, 2000, 0.3, false),
                                20,
                                "largest",
                                0.9,
                                Relation.AT_LEAST,
                                0.1),
                        new Point(
                                "top 4 %",
                                0.04,
                                new RemovalExperiment(gnutella, 2000, 0.04, true),
                                20,
                                "largest",
                                0.1,
                                Relation.AT_MOST,
                                0.1)),
                Verdict.NOT_REPRODUCIBLE,
                "The paper's crawl of 1,771 peers is not available, and a generated graph with the same"
                        + " exponent behaves differently. With at least two links per peer, it stays connected until"
                        + " about 10 % of the peers are removed.");
    }

    private static Experiment steady(double freeRiders, String choking) {
        return experiment(
                "freeriders --peers 100 --pieces 800 --initial-seeds 0 --head-start 0.5 --free-riders",
                freeRiders,
                "--choking",
                choking);
    }

    private static Claim titForTat() {
        List<Point> points = new ArrayList<>();
        for (double riders : new double[] {0.1, 0.3, 0.5}) {
            points.add(new Point(
                    "free riders=" + riders,
                    riders,
                    steady(riders, "tit-for-tat"),
                    2,
                    "riderRate",
                    (1 - riders) / 5,
                    Relation.EQUAL,
                    0.06));
        }
        return new Claim(
                "tit-for-tat",
                "Under tit-for-tat, free riders download only through optimistic unchokes",
                Citations.BITTORRENT + "; " + Citations.LEGOUT,
                "free riders download at (1 − φ)/(s + 1) of a peer's upload rate, and contributors at s/(s +"
                        + " 1) more",
                "N = 100, no seeder, each peer starts with half of 800 pieces, s = 4, φ = 0.1 to 0.5; measured"
                        + " until the first contributor finishes",
                "0.06 of the upload rate",
                "fraction φ of free riders",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim noChoking() {
        return new Claim(
                "no-choking",
                "With random unchoking, free riders download as fast as contributors",
                "Starling's control experiment for " + Citations.BITTORRENT,
                "the ratio of the download rates is 1",
                "as for the claim tit-for-tat, with φ = 0.3",
                "0.1",
                "fraction φ of free riders",
                List.of(new Point("free riders=0.3", 0.3, steady(0.3, "none"), 2, "handicap", 1, Relation.EQUAL, 0.1)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim qiuSrikant() {
        List<Point> points = new ArrayList<>();
        for (double arrivals : new double[] {0.02, 0.1, 0.5}) {
            points.add(new Point(
                    "λ=" + arrivals,
                    Math.log10(arrivals),
                    experiment(
                            "freeriders --free-riders 0 --head-start 0 --arrivals",
                            arrivals,
                            "--peers",
                            Math.clamp(Math.round(arrivals * 2000), 60, 1000)),
                    2,
                    "contributorSeconds",
                    200,
                    Relation.EQUAL,
                    40));
        }
        return new Claim(
                "swarm-scales",
                "The download time in a swarm does not depend on the arrival rate of peers",
                Citations.QIU,
                "1/(ημ) = 200 s with η ≈ 1, if download bandwidth is unlimited and peers leave on completion",
                "200 pieces that take 1 s each to upload, one seeder, λ = 0.02 to 0.5 per second",
                "20 %",
                "arrival rate (log10 λ)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim eigenTrust() {
        return new Claim(
                "eigentrust",
                "With a few pre-trusted peers, EigenTrust gives colluding polluters almost no trust; without"
                        + " them, the polluters win",
                Citations.EIGENTRUST,
                "the polluters' fraction of all trust is below 0.1 with pre-trusted peers, and above their"
                        + " fraction of the peers without",
                "N = 200, 30 % polluters that rate each other well, 5 or no pre-trusted peers, a = 0.1, 12" + " cycles",
                "0.05",
                "number of pre-trusted peers",
                List.of(
                        new Point(
                                "5 pre-trusted",
                                5,
                                experiment("reputation --peers 200 --polluters 0.3 --pre-trusted 5"),
                                3,
                                "polluterTrust",
                                0.1,
                                Relation.AT_MOST,
                                0.05),
                        new Point(
                                "none",
                                0,
                                experiment("reputation --peers 200 --polluters 0.3 --pre-trusted 0"),
                                3,
                                "polluterTrust",
                                0.3,
                                Relation.AT_LEAST,
                                0.05)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim flood() {
        List<Point> points = new ArrayList<>();
        for (double spies : new double[] {0.05, 0.1, 0.2, 0.3}) {
            points.add(new Point(
                    "spies=" + spies,
                    spies,
                    experiment("anonymity --spread flood --graph regular:8 --peers 2000 --spies", spies),
                    10,
                    "precision",
                    1 - Math.pow(1 - spies, 8),
                    Relation.EQUAL,
                    0.04));
        }
        return new Claim(
                "flood-origin",
                "A few spies suffice to identify the source of a flood",
                "The first-spy estimator, as in " + Citations.FANTI,
                "a recall of 1 − (1 − p)^d with equal latencies, because one spying neighbour is enough",
                "N = 2,000, d = 8, p = 5 % to 30 %",
                "0.04",
                "fraction p of spies",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim dandelion() {
        List<Point> points = new ArrayList<>();
        for (double spies : new double[] {0.05, 0.1, 0.2, 0.3}) {
            points.add(new Point(
                    "spies=" + spies,
                    spies,
                    experiment("anonymity --spread dandelion --graph regular:8 --peers 2000 --spies", spies),
                    10,
                    "precision",
                    spies,
                    Relation.EQUAL,
                    0.04));
        }
        return new Claim(
                "dandelion-origin",
                "With Dandelion, spies identify the source hardly more often than its first relay is a spy",
                Citations.DANDELION + "; " + Citations.DANDELION_PLUS,
                "a recall of p",
                "N = 2,000, d = 8, q = 0.1, p = 5 % to 30 %",
                "0.04",
                "fraction p of spies",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
