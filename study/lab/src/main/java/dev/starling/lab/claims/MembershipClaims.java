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

/** Claims about membership protocols. */
public final class MembershipClaims implements ClaimSource {
    private static final int N = 10_000;

    @Override
    public String subject() {
        return "Membership and failure detection";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("view", "the peers that a peer knows"),
                new Symbol("c", "the size of Cyclon's view"),
                new Symbol("q", "the probability that a message arrives"),
                new Symbol("k", "the number of members that SWIM asks for an indirect probe"),
                new Symbol("T", "the number of protocol periods"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(
                hyParViewGraph(),
                hyParViewReplaces(),
                hyParViewHalf(),
                hyParViewMost(),
                cyclonRandom(),
                cyclonInDegree(),
                swimDetection(),
                swimSuspicion(),
                lifeguard());
    }

    private static Experiment hyParView(String options) {
        return experiment("membership --protocol hyparview --peers", N, options);
    }

    private static Claim hyParViewGraph() {
        Experiment whole = hyParView("--fail 0");
        List<Point> points = List.of(
                new Point("connected", 0, whole, 3, "connected", 1, Relation.EQUAL, 1e-9),
                new Point("degree", 1, whole, 3, "degree", 5, Relation.EQUAL, 0.05),
                new Point("symmetry", 2, whole, 3, "symmetry", 1, Relation.EQUAL, 0.001),
                new Point("pathLength", 3, whole, 3, "pathLength", 6.38627, Relation.EQUAL, 0.1),
                new Point("clustering", 4, whole, 3, "clustering", 0.00092, Relation.EQUAL, 0.001));
        return new Claim(
                "hyparview-graph",
                "HyParView maintains a connected, symmetric graph of degree 5, with a clustering coefficient"
                        + " of 0.00092 and a mean path length of 6.386",
                Citations.HYPARVIEW + ", table 1",
                "the figures in the claim",
                "N = 10,000, active view of 5, passive view of 30, 30 rounds after the last join",
                "none for connectivity; 0.05 for the degree; 0.001 for symmetry and clustering; 0.1 for the"
                        + " path length",
                "property",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim hyParViewReplaces() {
        Experiment with = hyParView("--refresh 0 --rounds 5 --heal-rounds 5 --replace on");
        Experiment without = hyParView("--refresh 0 --rounds 5 --heal-rounds 5 --replace off");
        List<Point> points = List.of(
                new Point("with", 0, with, 6, "connected", 1, Relation.EQUAL, 1e-9),
                new Point("without", 1, without, 6, "connected", 0, Relation.EQUAL, 0.34));
        return new Claim(
                "hyparview-replaces",
                "HyParView must replace a neighbour after each DISCONNECT, or else some peers are cut off"
                        + " although all views are symmetric",
                "Starling's literal reading of the pseudocode in " + Citations.HYPARVIEW,
                "all overlays are connected with replacement, and none without",
                "N = 10,000, no failures, no periodic rejoining, six runs",
                "none with replacement; two of six overlays without",
                "replacement",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim hyParViewHalf() {
        Experiment half = hyParView("--fail 0.5");
        List<Point> points = List.of(
                new Point("first item", 0, half, 3, "floodReach", 0.999, Relation.AT_LEAST, 0.002),
                new Point("healed", 1, half, 3, "floodReachHealed", 1, Relation.EQUAL, 0.0005));
        return new Claim(
                "hyparview-half",
                "When half of the peers fail at once, the next flood over HyParView's links reaches 99.9 % of"
                        + " the live peers",
                Citations.HYPARVIEW,
                "a fraction of 0.999 is reached at first, and 1 after the repair",
                "N = 10,000, 50 % fail; one item is sent at that moment with reactive repair, and another 12"
                        + " rounds later",
                "0.002 at first; 0.0005 after the repair",
                "item",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim hyParViewMost() {
        List<Point> points = new ArrayList<>();
        for (double dead : new double[] {0.8, 0.9}) {
            Experiment most = hyParView("--fail " + dead);
            points.add(new Point("first, dead=" + dead, dead, most, 3, "floodReach", 0.9, Relation.AT_LEAST, 0.03));
            points.add(new Point(
                    "healed, dead=" + dead, dead, most, 3, "floodReachHealed", 0.99, Relation.AT_LEAST, 0.01));
        }
        return new Claim(
                "hyparview-most",
                "When 80 % or 90 % of the peers fail, HyParView still reaches about 90 % of the others, and"
                        + " nearly all after a few rounds",
                Citations.HYPARVIEW + ", figures 2 and 3",
                "a fraction of 0.9 is reached at first, and 0.99 after the repair",
                "N = 10,000, 80 % and 90 % fail; one item is sent at that moment, and another 12 rounds later",
                "0.03 at first; 0.01 after the repair",
                "fraction of failed peers",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Experiment cyclon() {
        return experiment("membership --protocol cyclon --rounds 60 --heal-rounds 1 --peers", N);
    }

    private static Claim cyclonRandom() {
        // Counting both directions, each peer has 40 neighbours among N.
        List<Point> points = List.of(
                new Point("clustering", 0, cyclon(), 3, "clustering", 40.0 / N, Relation.EQUAL, 0.0004),
                new Point(
                        "pathLength", 1, cyclon(), 3, "pathLength", Theory.randomGraphPath(N, 40), Relation.EQUAL, 0.1),
                new Point("connected", 2, cyclon(), 3, "connected", 1, Relation.EQUAL, 1e-9));
        return new Claim(
                "cyclon-random",
                "Cyclon's overlay has the clustering and the path lengths of a random graph",
                Citations.CYCLON,
                "a clustering coefficient of 2c/N, and the mean path length of a random graph of degree 2c",
                "N = 10,000, c = 20, 8 entries per exchange, 61 rounds after the last join",
                "10 % for clustering; 0.1 for the path length",
                "property",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim cyclonInDegree() {
        List<Point> points = List.of(
                new Point("mean", 0, cyclon(), 3, "degree", 20, Relation.EQUAL, 0.1),
                new Point("sd", 1, cyclon(), 3, "inDegreeSd", Math.sqrt(20), Relation.AT_MOST, 0.01));
        return new Claim(
                "cyclon-in-degree",
                "Cyclon's in-degrees vary less than those of a random graph",
                Citations.CYCLON,
                "a mean in-degree of c = 20, with a standard deviation below √c = 4.47",
                "N = 10,000, c = 20, 8 entries per exchange, 61 rounds after the last join",
                "0.1 for the mean; 0.01 for the standard deviation",
                "statistic",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Experiment swim(int peers, String options) {
        return experiment("membership --protocol swim --peers", peers, options);
    }

    private static Claim swimDetection() {
        double expected = Math.E / (Math.E - 1);
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {50, 200, 1000}) {
            Experiment one = swim(peers, "--rounds 2 --heal-rounds 20 --fail " + 1.01 / peers);
            points.add(new Point("N=" + peers, peers, one, 400, "detectionPeriods", expected, Relation.EQUAL, 0.15));
        }
        return new Claim(
                "swim-detection",
                "SWIM suspects a failed member after e/(e − 1) protocol periods on average, whatever the size"
                        + " of the group",
                Citations.SWIM,
                "e/(e − 1) = 1.582 periods until the first suspicion",
                "N = 50, 200 and 1,000; one member fails at the start of a period; 400 runs",
                "0.15 periods (three standard errors)",
                "number of members N",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim swimSuspicion() {
        Experiment with = swim(100, "--loss 0.1 --rounds 1 --heal-rounds 200 --suspicion on");
        Experiment without = swim(100, "--loss 0.1 --rounds 1 --heal-rounds 200 --suspicion off");
        // In each period each member is probed once on average.
        double judged = -100 * Math.expm1(-201 * Theory.swimMiss(0.1, 3));
        List<Point> points = List.of(
                new Point("without: members judged", 0, without, 10, "falselyJudged", judged, Relation.EQUAL, 5),
                new Point("with: verdicts", 1, with, 10, "falsePositives", 0, Relation.EQUAL, 1));
        return new Claim(
                "swim-suspicion",
                "With 10 % packet loss, SWIM declares live members dead unless it uses its suspicion mechanism",
                Citations.SWIM + "; formula derived by Starling",
                "a fraction 1 − e^(−T(1 − q²)(1 − q⁴)^k) of the members is declared dead without suspicion,"
                        + " and none with it",
                "N = 100, q = 0.9, k = 3, T = 201",
                "5 members without suspicion; 1 false positive with it",
                "suspicion",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim lifeguard() {
        String slow = "--suspicion-factor 5 --rounds 5 --heal-rounds 300 --slow 0.1 --slow-rounds 20";
        Experiment guarded = swim(128, slow + " --lifeguard on");
        LazyDouble plain = new LazyDouble(() -> swim(128, slow).run(1).number("falsePositivesHealthy"));
        List<Point> points = List.of(new Point(
                "slow=0.1",
                0.1,
                guarded,
                4,
                "falsePositivesHealthy",
                () -> plain.getAsDouble() / 50,
                Relation.AT_MOST,
                () -> plain.getAsDouble() / 500));
        return new Claim(
                "lifeguard",
                "When some members are slow, Lifeguard reduces SWIM's false positives more than 50-fold",
                Citations.LIFEGUARD + ", abstract",
                "at most 1/50 of the false positives of SWIM with suspicion, for the same random seed",
                "N = 128, 300 periods; 10 % of the members are slow in 20 of every 25 periods",
                "10 %",
                "fraction of slow members",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }
}
