package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.Theory;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.overlay.epidemic.rumor.RumorConfig.Variant;
import java.util.ArrayList;
import java.util.List;

/** Claims from the tables and equations of Demers et al. 1987. */
public final class DemersClaims implements ClaimSource {
    private static final int RUNS = 100;

    @Override
    public String subject() {
        return "Rumour mongering";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("s", "the residue: the fraction of peers that lack the item"),
                new Symbol("m", "the traffic: the messages per peer"),
                new Symbol(
                        "k",
                        "the stopping parameter: a peer stops after k contacts (counter), or with probability 1/k"
                                + " after each (coin)"),
                new Symbol("feedback, blind", "whether only the contacts that already knew the rumour count, or all"),
                new Symbol(
                        "t_ave, t_last", "the mean and the highest number of rounds until a peer receives the rumour"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(equation(), exponential(), tableOne(), tableTwo(), tableThree());
    }

    private static Experiment rumor(Variant variant, boolean feedback, boolean counter, int k) {
        return experiment(
                "rumor --peers 1000 --variant", variant, "--feedback", feedback, "--counter", counter, "--k", k);
    }

    private static Claim equation() {
        List<Point> points = new ArrayList<>();
        for (int k = 1; k <= 5; k++) {
            points.add(new Point(
                    "k=" + k,
                    k,
                    rumor(Variant.PUSH, true, false, k),
                    RUNS,
                    "residue",
                    Theory.rumorResidue(k),
                    Relation.EQUAL,
                    0.005));
        }
        return new Claim(
                "rumor-residue",
                "If peers stop spreading a rumour with probability 1/k, the residue follows the epidemic's"
                        + " differential equation",
                Citations.DEMERS,
                "s = e^(−(k+1)(1−s))",
                "N = 1,000, push, feedback, coin, k = 1 to 5",
                "0.005",
                "stopping parameter k",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim exponential() {
        List<Point> points = new ArrayList<>();
        for (boolean feedback : new boolean[] {true, false}) {
            for (boolean counter : new boolean[] {true, false}) {
                Experiment rumor = rumor(Variant.PUSH, feedback, counter, 2);
                Experiment excess = new Derived("difference", "s − e^(−m)", seed -> {
                    Outcome run = rumor.run(seed);
                    return run.number("residue") - run.number("expMinusTraffic");
                });
                String label = (feedback ? "feedback" : "blind") + ", " + (counter ? "counter" : "coin");
                points.add(new Point(label, points.size(), excess, RUNS, "difference", 0, Relation.EQUAL, 0.01));
            }
        }
        return new Claim(
                "rumor-traffic",
                "All push variants need the same traffic for the same residue",
                Citations.DEMERS,
                "s = e^(−m)",
                "N = 1,000, push, k = 2, feedback or blind, counter or coin",
                "0.01",
                "variant",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim tableOne() {
        double[] residues = {.18, .037, .011, .0036, .0012};
        List<Point> points = new ArrayList<>();
        for (int k = 1; k <= residues.length; k++) {
            points.add(new Point(
                    "k=" + k,
                    k,
                    rumor(Variant.PUSH, true, true, k),
                    RUNS,
                    "residue",
                    residues[k - 1],
                    Relation.EQUAL,
                    0.15 * residues[k - 1]));
        }
        return new Claim(
                "demers-table-1",
                "Push with feedback and a counter leaves residues of 0.18, 0.037, 0.011, 0.0036 and 0.0012",
                Citations.DEMERS + ", table 1",
                "the table's values of s",
                "N = 1,000, push, feedback, counter, k = 1 to 5; a contact that lacked the rumour at the start of the round resets the counter",
                "15 %",
                "stopping parameter k",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim tableTwo() {
        double[][] table = {{.96, .04}, {.20, 1.6}, {.060, 2.8}, {.021, 3.9}, {.008, 4.9}};
        List<Point> points = new ArrayList<>();
        for (int k = 1; k <= table.length; k++) {
            Experiment rumor = rumor(Variant.PUSH, false, false, k);
            points.add(new Point("s, k=" + k, k, rumor, RUNS, "residue", table[k - 1][0], Relation.EQUAL, 0.01));
            points.add(new Point("m, k=" + k, k, rumor, RUNS, "traffic", table[k - 1][1], Relation.EQUAL, 0.1));
        }
        return new Claim(
                "demers-table-2",
                "Blind push with a coin leaves residues from 0.96 to 0.008, for 0.04 to 4.9 messages per peer",
                Citations.DEMERS + ", table 2",
                "the table's values of s and m",
                "N = 1,000, push, blind, coin, k = 1 to 5",
                "0.01 for s; 0.1 for m",
                "stopping parameter k",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim tableThree() {
        double[][] table = {{3.1e-2, 2.7, 9.97, 17.63}, {5.8e-4, 4.5, 10.07, 15.39}, {4e-6, 6.1, 10.08, 14.00}};
        String[] numbers = {"residue", "traffic", "tAve", "tLast"};
        String[] short_ = {"s", "m", "t_ave", "t_last"};
        double[] within = {0.003, 0.1, 0.3, 0.7};
        List<Point> points = new ArrayList<>();
        for (int k = 1; k <= table.length; k++) {
            for (int i = 0; i < numbers.length; i++) {
                points.add(new Point(
                        short_[i] + ", k=" + k,
                        k,
                        rumor(Variant.PULL, true, true, k),
                        RUNS,
                        numbers[i],
                        table[k - 1][i],
                        Relation.EQUAL,
                        within[i]));
            }
        }
        return new Claim(
                "demers-table-3",
                "Pull with feedback and a counter leaves almost no residue, for little more traffic",
                Citations.DEMERS + ", table 3",
                "the table's values of s, m, t_ave and t_last",
                "N = 1,000, pull, feedback, counter, k = 1 to 3",
                "0.003 for s; 0.1 for m; 0.3 rounds for t_ave; 0.7 rounds for t_last",
                "stopping parameter k",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
