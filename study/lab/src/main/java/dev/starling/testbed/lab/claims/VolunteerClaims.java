package dev.starling.testbed.lab.claims;

import dev.starling.testbed.lab.Claim;
import dev.starling.testbed.lab.Claim.Point;
import dev.starling.testbed.lab.Claim.Relation;
import dev.starling.testbed.lab.Claim.Verdict;
import dev.starling.testbed.lab.ClaimSource;
import dev.starling.testbed.lab.VolunteersExperiment;
import dev.starling.testbed.lab.VolunteersExperiment.Liars;
import dev.starling.testbed.lab.VolunteersExperiment.Lies;
import dev.starling.work.WorkRules;
import java.util.ArrayList;
import java.util.List;

/** Claims about the validation of results from untrusted volunteers. */
public final class VolunteerClaims implements ClaimSource {
    private static final double FIFTH = 0.2;
    private static final double UNIT_SECONDS = 60;

    @Override
    public List<Claim> claims() {
        return List.of(voting(), streak(), always(), sometimes(), together(), cost(), churn());
    }

    private static VolunteersExperiment job(String check, int workers, int units, Liars liars) {
        return new VolunteersExperiment(VolunteersExperiment.rules(check), workers, units, UNIT_SECONDS, liars, 0);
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
                    job(
                            List.of("one", "two", "three").get(copies - 1),
                            200,
                            10_000,
                            new Liars(FIFTH, 1, Lies.ANY_TIME)),
                    3,
                    "wrong",
                    majority(copies, FIFTH),
                    Relation.EQUAL,
                    0.01));
        }
        return new Claim(
                "volunteers-agree",
                "Results that agree are still wrong where liars agree as well: a fifth of the volunteers spoils a tenth of the units with two copies",
                "binomial; Sarmenta 2002 (Sabotage-tolerance mechanisms)",
                "Σ C(2m − 1, j) φ^j (1 − φ)^(2m − 1 − j) for j from m on",
                "200 volunteers, 10,000 units, a fifth lies always and alike; the first m = 1 to 3 that agree count",
                "0.01",
                "copies",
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
        Liars one = new Liars(0.05, s, Lies.ANY_TIME);
        return new Claim(
                "volunteers-streak",
                "BOINC's adaptive replication lets through wrong results for a tenth of the units of a volunteer that lies in one unit of five, and for up to nearly half if it lies only while trusted",
                "BOINC's scheduler, sched/ of 2026; the formula derived",
                "s·U/(U + 1/s), U = Σ (n − 1)(1 − s)^n for n from 10 on; at most 9/20",
                "20 volunteers, one of which lies, 20,000 units; wrong results per answer of the liar",
                "0.03",
                "lies",
                List.of(
                        new Point(
                                "in one unit of five",
                                0,
                                job("boinc", 20, 20_000, one),
                                5,
                                "perAnswer",
                                s * alone / (alone + 1 / s),
                                Relation.EQUAL,
                                0.03),
                        new Point(
                                "when trusted",
                                1,
                                job("boinc", 20, 20_000, new Liars(0.05, 1, Lies.WHEN_TRUSTED)),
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
        for (Lies lies : List.of(Lies.ANY_TIME, Lies.WHEN_TRUSTED)) {
            points.add(new Point(
                    lies == Lies.ANY_TIME ? "always" : "when trusted",
                    lies.ordinal(),
                    job("trust", 200, 10_000, new Liars(FIFTH, 1, lies)),
                    20,
                    "wrong",
                    0,
                    Relation.EQUAL,
                    1e-9));
        }
        return new Claim(
                "volunteers-trust",
                "If one wrong result voids all of a worker's unconfirmed results, a fifth of the workers lying leaves no wrong result",
                "Starling's rules (package dev.starling.work)",
                "0",
                "200 volunteers, 10,000 units, twenty seeds: 200,000 units; a fifth lies always, or only while it is trusted",
                "none: exact",
                "lies",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim sometimes() {
        List<Point> points = new ArrayList<>();
        for (double checked : new double[] {0.05, 0.1, 0.2}) {
            WorkRules usual = WorkRules.DEFAULT;
            WorkRules rules = new WorkRules(
                    usual.copies(),
                    usual.alone(),
                    checked,
                    usual.trustedAfter(),
                    usual.remembers(),
                    usual.tries(),
                    usual.silence());
            points.add(new Point(
                    "q=" + checked,
                    checked,
                    new VolunteersExperiment(rules, 200, 10_000, UNIT_SECONDS, new Liars(FIFTH, 0.1, Lies.ANY_TIME), 0),
                    5,
                    "perLiar",
                    1 / (Math.E * checked),
                    Relation.AT_MOST,
                    0.1));
        }
        return new Claim(
                "volunteers-seldom",
                "However seldom it lies, one liar leaves no more wrong results than spot checks allow",
                "derived: n lies unseen with (1 − q)^n",
                "at most 1/(e·q)",
                "200 volunteers, 10,000 units, a fifth lies in one unit of ten; spot checks of q = 5 %, 10 % and 20 %",
                "0.1 results",
                "spot checks",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim together() {
        return new Claim(
                "volunteers-together",
                "No cheap rule helps against colluding liars: if they compute both copies, they decide the result",
                "derived",
                "c·f² = 0.008, with c = 0.2 of the units copied",
                "200 volunteers, 10,000 units, a fifth lies where another one of them has the same unit",
                "0.003",
                "liars",
                List.of(new Point(
                        "a fifth",
                        FIFTH,
                        job("trust", 200, 10_000, new Liars(FIFTH, 1, Lies.TOGETHER)),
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
                    job("trust", 50, 50 * each, Liars.NONE),
                    2,
                    "computations",
                    1 + 0.1 + 5.0 / each,
                    Relation.EQUAL,
                    0.05));
        }
        return new Claim(
                "volunteers-cost",
                "Among honest volunteers trust costs a tenth more computing, and five units for each newcomer",
                "derived",
                "1 + q + 5·peers/units",
                "50 volunteers, 40 to 2,000 units each, q = 10 %",
                "0.05 computations",
                "log10 units a volunteer",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim churn() {
        VolunteersExperiment crowd =
                new VolunteersExperiment(WorkRules.DEFAULT, 1000, 100_000, UNIT_SECONDS, Liars.NONE, 0.3);
        return new Claim(
                "volunteers-churn",
                "A thousand volunteers, a third of which leave each hour without notice, take 1.3 times as long as without idle time or wasted work",
                "Starling",
                "time 1.3, computations 1.25 a unit",
                "1,000 volunteers, 100,000 units of a minute, 30 % go in an hour",
                "none: a bound",
                "number",
                List.of(
                        new Point("time", 0, crowd, 1, "time", 1.3, Relation.AT_MOST, 1e-9),
                        new Point("computations", 1, crowd, 1, "computations", 1.25, Relation.AT_MOST, 1e-9)),
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
