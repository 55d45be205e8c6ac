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

/** Claims about round-based gossip. */
public final class GossipClaims implements ClaimSource {
    private static final int N = 10_000;

    @Override
    public String subject() {
        return "Gossip";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("f", "the fanout: the number of random peers that a peer contacts per round"),
                new Symbol("π", "the fraction of peers that receive the item"),
                new Symbol("c", "the amount by which the fanout exceeds ln N"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(
                pushRounds(), growth(), pushPull(), doubled(), lossRatio(), infectAndDie(), atomicDelivery(), dead());
    }

    private static Experiment push(int peers, int fanout) {
        return experiment("gossip --mode push --peers", peers, "--fanout", fanout);
    }

    private static Experiment pushOnce(int peers, int fanout) {
        return experiment("gossip --mode push --policy die --peers", peers, "--fanout", fanout);
    }

    /** Returns an experiment that divides a value of push gossip with a fault by the same value without it, seed by seed. */
    private static Experiment ratio(int fanout, String fault, String number, String label) {
        Experiment faulty = experiment("gossip --mode push --peers", N, "--fanout", fanout, fault);
        Experiment plain = push(N, fanout);
        return new Derived(
                "ratio",
                label,
                seed -> faulty.run(seed).number(number) / plain.run(seed).number(number));
    }

    private static Claim pushRounds() {
        List<Point> points = new ArrayList<>();
        for (int fanout = 1; fanout <= 5; fanout++) {
            double rounds = Theory.pushRounds(N, fanout);
            points.add(new Point(
                    "f=" + fanout, fanout, push(N, fanout), 20, "roundsToAll", rounds, Relation.EQUAL, rounds * 0.2));
        }
        return new Claim(
                "push-rounds",
                "Push gossip reaches all peers in ln N/ln(1 + f) + ln N/f rounds",
                Citations.PITTEL + ", for f = 1",
                "ln N/ln(1 + f) + ln N/f rounds",
                "N = 10,000, f = 1 to 5",
                "20 %",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim growth() {
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {100, 1_000, 10_000, 100_000}) {
            double rounds = Theory.pushRounds(peers, 1);
            points.add(new Point(
                    "N=" + peers,
                    Math.log10(peers),
                    push(peers, 1),
                    10,
                    "roundsToAll",
                    rounds,
                    Relation.EQUAL,
                    rounds * 0.2));
        }
        return new Claim(
                "push-logarithmic",
                "The number of gossip rounds grows with the logarithm of the number of peers",
                Citations.FRIEZE + "; " + Citations.PITTEL,
                "log2 N + ln N rounds",
                "N = 100 to 100,000, f = 1",
                "20 %",
                "network size (log10 N)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim pushPull() {
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {100, 1_000, 10_000, 100_000}) {
            double rounds = Math.log(peers) / Math.log(3) + Math.log(Math.log(peers)) / Math.log(2);
            points.add(new Point(
                    "N=" + peers,
                    Math.log10(peers),
                    experiment("gossip --mode push-pull --fanout 1 --peers", peers),
                    10,
                    "roundsToAll",
                    rounds,
                    Relation.EQUAL,
                    2));
        }
        return new Claim(
                "push-pull-rounds",
                "Push-pull gossip needs log3 N + O(log log N) rounds",
                Citations.KARP,
                "log3 N + log2 ln N rounds",
                "N = 100 to 100,000, f = 1",
                "2 rounds",
                "network size (log10 N)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim doubled() {
        List<Point> points = new ArrayList<>();
        for (int fanout : new int[] {1, 3, 5}) {
            points.add(new Point(
                    "f=" + fanout,
                    fanout,
                    ratio(fanout, "--loss 0.5", "roundsToAll", "Rounds relative to no loss"),
                    20,
                    "ratio",
                    2,
                    Relation.EQUAL,
                    0.1));
        }
        return new Claim(
                "loss-doubles",
                "A packet loss of 50 % doubles the number of gossip rounds",
                "A rule of thumb, as in " + Citations.GUPTA,
                "twice as many rounds as without loss",
                "N = 10,000, push, f = 1, 3 and 5",
                "0.1",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                "Losing half of the messages halves the effective fanout, which less than doubles the number"
                        + " of rounds. The larger the fanout is, the smaller the increase.");
    }

    private static Claim lossRatio() {
        List<Point> points = new ArrayList<>();
        for (int fanout : new int[] {1, 3, 5}) {
            double ratio = Theory.pushRounds(N, fanout / 2.0) / Theory.pushRounds(N, fanout);
            points.add(new Point(
                    "f=" + fanout,
                    fanout,
                    ratio(fanout, "--loss 0.5", "roundsToAll", "Rounds relative to no loss"),
                    20,
                    "ratio",
                    ratio,
                    Relation.EQUAL,
                    0.12));
        }
        return new Claim(
                "loss-halves-fanout",
                "A packet loss of 50 % slows gossip down as much as halving the fanout does",
                "Derived by Starling from " + Citations.PITTEL,
                "the rounds grow by the factor [ln N/ln(1 + f/2) + 2 ln N/f] / [ln N/ln(1 + f) + ln N/f]",
                "N = 10,000, push, f = 1, 3 and 5",
                "0.12",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim infectAndDie() {
        List<Point> points = new ArrayList<>();
        for (int fanout = 2; fanout <= 6; fanout++) {
            points.add(new Point(
                    "f=" + fanout,
                    fanout,
                    pushOnce(N, fanout),
                    10,
                    "reach",
                    Theory.infectAndDieReach(fanout),
                    Relation.EQUAL,
                    0.01));
        }
        return new Claim(
                "infect-and-die",
                "If each peer forwards an item only once, a predictable fraction misses it: 6 % with a fanout"
                        + " of 3",
                Citations.KERMARREC,
                "π = 1 − e^(−fπ)",
                "N = 10,000, f = 2 to 6, independently chosen targets",
                "0.01",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim atomicDelivery() {
        List<Point> points = new ArrayList<>();
        for (int fanout = 5; fanout <= 11; fanout++) {
            Experiment reachedAll = all(pushOnce(1000, fanout));
            points.add(new Point(
                    "f=" + fanout,
                    fanout,
                    reachedAll,
                    400,
                    "everybody",
                    Math.exp(-1000 * Math.exp(-fanout)),
                    Relation.EQUAL,
                    0.08));
        }
        return new Claim(
                "everybody",
                "A fanout of ln N + c reaches all peers with probability e^(−e^(−c))",
                Citations.KERMARREC + ", based on a result of Erdős and Rényi",
                "a fraction e^(−N·e^(−f)) of the runs reaches all peers",
                "N = 1,000, f = 5 to 11, each peer forwards once",
                "0.08",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Experiment all(Experiment experiment) {
        return new Derived(
                "everybody",
                "Share of runs that reach all peers",
                seed -> experiment.run(seed).number("reach") == 1 ? 1 : 0);
    }

    private static Claim dead() {
        List<Point> points = new ArrayList<>();
        for (int fanout : new int[] {1, 3}) {
            points.add(new Point(
                    "f=" + fanout,
                    fanout,
                    ratio(fanout, "--dead 0.5", "messagesPerPeer", "Messages per live peer relative to no failures"),
                    40,
                    "ratio",
                    2,
                    Relation.EQUAL,
                    0.1));
        }
        return new Claim(
                "dead-double",
                "The failure of half of the peers doubles the number of messages",
                "A rule of thumb; " + Citations.GUPTA + ", states it for rounds",
                "twice as many messages per live peer as without failures",
                "N = 10,000, push until all live peers have the item, f = 1 and 3",
                "0.1",
                "fanout f",
                points,
                Verdict.DOES_NOT_HOLD,
                "A live peer sends 1.7 to 1.9 times as many messages. The network as a whole sends fewer,"
                        + " because half of the senders have failed.");
    }
}
