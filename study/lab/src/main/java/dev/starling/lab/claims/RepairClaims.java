package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.Theory;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig.Mode;
import java.util.ArrayList;
import java.util.List;

/** Claims about anti-entropy and the repair of lost messages. */
public final class RepairClaims implements ClaimSource {
    private static final int N = 10_000;

    @Override
    public String subject() {
        return "Anti-entropy";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol(
                        "s, s'",
                        "the residue, which is the fraction of peers that lack the item, before and after a round"),
                new Symbol("q", "the probability that a message arrives"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(squares(), divides(), bimodal());
    }

    private static Claim antiEntropy(String name, String statement, String form, Mode mode) {
        List<Point> points = new ArrayList<>();
        for (double residue : new double[] {0.5, 0.2, 0.1, 0.05}) {
            double expected = Theory.antiEntropy(mode, residue, 0, 1);
            // Three standard errors of a proportion of N trials, averaged over ten runs.
            double within = 3 * Math.sqrt(expected * (1 - expected) / N / 10);
            points.add(new Point(
                    "residue=" + residue,
                    residue,
                    experiment("anti-entropy --mode", mode, "--peers", N, "--informed", 1 - residue),
                    10,
                    "residueAfterOne",
                    expected,
                    Relation.EQUAL,
                    within));
        }
        return new Claim(
                name,
                statement,
                Citations.DEMERS,
                form,
                "N = 10,000, one round, s = 0.05 to 0.5",
                "three standard errors of the mean of ten runs",
                "residue s before the round",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim squares() {
        return antiEntropy(
                "anti-entropy-pull", "Each round of pull anti-entropy squares the residue", "s' = s²", Mode.PULL);
    }

    private static Claim divides() {
        return antiEntropy(
                "anti-entropy-push",
                "Each round of push anti-entropy divides a small residue by e",
                "s' = s·e^(−(1 − s)), which tends to s/e",
                Mode.PUSH);
    }

    private static Claim bimodal() {
        List<Point> points = new ArrayList<>();
        for (double loss : new double[] {0.05, 0.2}) {
            for (int rounds : new int[] {5, 10}) {
                double expected = loss;
                for (int i = 0; i < rounds; i++) {
                    expected = Theory.antiEntropy(Mode.PUSH, expected, loss, 1);
                }
                points.add(new Point(
                        "loss=" + loss + " rounds=" + rounds,
                        rounds,
                        experiment("bimodal --peers 1000 --loss", loss, "--offered", rounds),
                        100,
                        "residue",
                        expected,
                        Relation.EQUAL,
                        Math.max(1e-4, expected / 5)));
            }
        }
        return new Claim(
                "bimodal-repair",
                "An unreliable multicast followed by a few rounds of anti-entropy reaches almost all peers",
                Citations.BIMODAL + "; formula derived by Starling",
                "s' = s·e^(−q³(1 − s)), starting from s = 1 − q",
                "N = 1,000, 5 % and 20 % of all messages lost, each peer offers an item for 5 and 10 rounds",
                "20 %, and at least 0.0001",
                "number of rounds",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
