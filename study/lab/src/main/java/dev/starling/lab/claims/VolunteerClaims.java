package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import java.util.ArrayList;
import java.util.List;

/** Claims about the validation of results from untrusted volunteers. */
public final class VolunteerClaims implements ClaimSource {
    private static final double FIFTH = 0.2;

    @Override
    public String subject() {
        return "Volunteer computing";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("unit", "one input of a job"),
                new Symbol("φ", "the fraction of volunteers that cheat"),
                new Symbol("s", "the probability that a cheater's result is wrong"),
                new Symbol("m", "the number of matching results that a unit needs"),
                new Symbol("q", "the fraction of a trusted volunteer's results that are spot-checked"),
                new Symbol("c", "the fraction of units that are computed twice"),
                new Symbol("C(n, j)", "the binomial coefficient"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(voting(), streak(), always(), sometimes(), together(), cost(), churn());
    }

    private static Experiment job(String check, int workers, int units, String options) {
        return experiment("volunteers --check", check, "--peers", workers, "--units", units, options);
    }

    /**
     * Returns the probability that liars supply the first m matching results, if each result is a liar's with the
     * probability {@code theirs}.
     */
    private static double majority(int m, double theirs) {
        double sum = 0;
        double binomial = 1;
        int all = 2 * m - 1;
        for (int j = 0; j <= all; j++) {
            sum += j < m ? 0 : binomial * Math.pow(theirs, j) * Math.pow(1 - theirs, all - j);
            binomial = binomial * (all - j) / (j + 1);
        }
        return sum;
    }

    private static Claim voting() {
        List<Point> points = new ArrayList<>();
        for (int copies = 1; copies <= 3; copies++) {
            points.add(new Point(
                    "copies=" + copies,
                    copies,
                    job(List.of("one", "two", "three").get(copies - 1), 200, 10_000, "--liars 0.2"),
                    3,
                    "wrong",
                    majority(copies, FIFTH),
                    Relation.EQUAL,
                    0.01));
        }
        return new Claim(
                "volunteers-agree",
                "Matching results can be wrong if cheaters collude: with two copies, 20 % cheaters corrupt 10"
                        + " % of the units",
                Citations.SARMENTA,
                "a fraction Σ C(2m − 1, j) φ^j (1 − φ)^(2m − 1 − j) over j ≥ m of the results is wrong",
                "200 volunteers, 10,000 units, m = 1 to 3; 20 % always cheat, with identical results",
                "0.01",
                "number m of matching results",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim streak() {
        double s = FIFTH;
        double alone = 0;
        for (int n = 10; n < 1000; n++) {
            alone += (n - 1) * Math.pow(1 - s, n);
        }

        return new Claim(
                "volunteers-streak",
                "BOINC's adaptive replication accepts wrong results for 10 % of the units of a volunteer that"
                        + " cheats in every fifth, and for up to 45 % if it cheats only while it is trusted",
                Citations.BOINC + ", and the scheduler's source code (sched/, 2026); formula derived by Starling",
                "s·U/(U + 1/s), where U = Σ (n − 1)(1 − s)^n over n ≥ 10; at most 9/20 for cheating while" + " trusted",
                "20 volunteers with one cheater, 20,000 units, s = 0.2 or cheating while trusted",
                "0.03",
                "cheating strategy",
                List.of(
                        new Point(
                                "in one unit of five",
                                0,
                                job("boinc", 20, 20_000, "--liars 0.05 --lying " + s),
                                5,
                                "perAnswer",
                                s * alone / (alone + 1 / s),
                                Relation.EQUAL,
                                0.03),
                        new Point(
                                "when trusted",
                                1,
                                job("boinc", 20, 20_000, "--liars 0.05 --lies when-trusted"),
                                5,
                                "perAnswer",
                                9.0 / 20,
                                Relation.AT_MOST,
                                0.03)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim always() {
        List<Point> points = new ArrayList<>();
        for (String lies : List.of("any-time", "when-trusted")) {
            points.add(new Point(
                    points.isEmpty() ? "always" : "when trusted",
                    points.size(),
                    job("trust", 200, 10_000, "--liars 0.2 --lies " + lies),
                    20,
                    "wrong",
                    0,
                    Relation.EQUAL,
                    1e-9));
        }
        return new Claim(
                "volunteers-trust",
                "If one wrong result voids all unconfirmed results of its volunteer, 20 % cheaters leave no"
                        + " wrong result",
                "Starling's own verification rules, which add to the spot checks of " + Citations.SARMENTA,
                "no wrong result",
                "200 volunteers, 20 runs of 10,000 units; 20 % cheat always, or only while they are trusted",
                "none",
                "cheating strategy",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim sometimes() {
        List<Point> points = new ArrayList<>();
        for (double checked : new double[] {0.05, 0.1, 0.2}) {
            points.add(new Point(
                    "q=" + checked,
                    checked,
                    job("trust", 200, 10_000, "--liars 0.2 --lying 0.1 --spot-checks " + checked),
                    5,
                    "perLiar",
                    1 / (Math.E * checked),
                    Relation.AT_MOST,
                    0.1));
        }
        return new Claim(
                "volunteers-seldom",
                "Spot checks limit the wrong results that one cheater leaves, however rarely it cheats",
                "Derived by Starling for the spot checks of " + Citations.SARMENTA,
                "at most 1/(e·q) wrong results per cheater, because n of them stay undetected with probability"
                        + " (1 − q)^n",
                "200 volunteers, 10,000 units, φ = 0.2, s = 0.1, q = 5 %, 10 % and 20 %",
                "0.1 results",
                "spot-check rate q",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim together() {
        return new Claim(
                "volunteers-together",
                "No cheap rule protects against colluding cheaters, because they decide the result whenever"
                        + " they compute both copies",
                "Derived by Starling for the voting of " + Citations.SARMENTA,
                "a fraction c·φ² = 0.008 of the results is wrong, with c = 0.2",
                "200 volunteers, 10,000 units; 20 % cheat whenever another cheater has the same unit",
                "0.003",
                "fraction φ of cheaters",
                List.of(new Point(
                        "a fifth",
                        FIFTH,
                        job("trust", 200, 10_000, "--liars 0.2 --lies together"),
                        5,
                        "wrong",
                        0.008,
                        Relation.EQUAL,
                        0.003)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim cost() {
        List<Point> points = new ArrayList<>();
        for (int each : new int[] {40, 200, 2000}) {
            points.add(new Point(
                    each + " units a volunteer",
                    Math.log10(each),
                    job("trust", 50, 50 * each, "--liars 0"),
                    2,
                    "computations",
                    1 + 0.1 + 5.0 / each,
                    Relation.EQUAL,
                    0.05));
        }
        return new Claim(
                "volunteers-cost",
                "Among honest volunteers, verification costs 10 % more computation, plus five units for each"
                        + " new volunteer",
                "Derived by Starling for its own verification rules",
                "1 + q + 5·volunteers/units computations per unit",
                "50 volunteers, 40 to 2,000 units each, q = 10 %",
                "0.05 computations",
                "units per volunteer (log10)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim churn() {
        Experiment crowd = job("trust", 1000, 100_000, "--seconds 60 --churn 0.3");
        return new Claim(
                "volunteers-churn",
                "If 30 % of a thousand volunteers leave per hour without notice, a job takes at most 1.3 times"
                        + " as long as it would without idle time and repeated work",
                "Starling's own claim",
                "at most 1.3 times the ideal duration, and at most 1.25 computations per unit",
                "1,000 volunteers, 100,000 units of one minute each, 30 % leave per hour",
                "none",
                "statistic",
                List.of(
                        new Point("time", 0, crowd, 1, "time", 1.3, Relation.AT_MOST, 1e-9),
                        new Point("computations", 1, crowd, 1, "computations", 1.25, Relation.AT_MOST, 1e-9)),
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
