package dev.starling.lab.simulations;

import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.membership.CyclonNetwork;
import dev.starling.lab.membership.FailureDetectionStats;
import dev.starling.lab.membership.HyParViewNetwork;
import dev.starling.lab.membership.MembershipNetwork;
import dev.starling.lab.membership.SeedListNetwork;
import dev.starling.lab.membership.SwimNetwork;
import dev.starling.overlay.membership.cyclon.CyclonConfig;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import dev.starling.overlay.membership.seeds.SeedsConfig;
import dev.starling.overlay.membership.swim.SwimConfig;
import dev.starling.overlay.membership.swim.SwimConfig.Lifeguard;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/**
 * Measures a membership protocol. Peers join one after another and run for some rounds. Then a fraction of them crashes
 * at once, and the rest run for some more rounds. The outcome describes the live peers at the end; if there are
 * failures, the graph metrics are also given for the time before them, with the suffix {@code Before}:
 *
 * <ul>
 *   <li>{@code connected}: 1 if the graph is connected, otherwise 0; {@code largestComponent}: the fraction of peers in
 *       the largest component;
 *   <li>{@code degree}: the mean number of live peers in a view; {@code inDegreeSd}: the standard deviation of the
 *       in-degree; {@code symmetry}: the fraction of entries with a reverse entry; {@code deadShare}: the fraction of
 *       dead entries;
 *   <li>{@code clustering}, {@code pathLength}: metrics of the undirected graph;
 *   <li>{@code detectionPeriods}: the mean number of periods from the failures until a peer drops a dead entry;
 *   <li>{@code falsePositives}: how often a live peer was declared dead; {@code falsePositivesHealthy}: the same for
 *       peers that were not slow; {@code falselyJudged}: the number of live peers affected;
 *   <li>{@code floodReach}, {@code floodReachHealed}: the fraction of live peers that a flood reaches at the time of
 *       the failures and at the end (HyParView);
 *   <li>{@code messagesPerPeerRound}: the message rate in the rounds after the joins.
 * </ul>
 *
 * <p>The network grows by at most 1/200 per tick, a tick is a hundredth of a period, and a message takes one tick. The flood after the
 * failures ({@code floodReach}) also serves neighbours that are added within two rounds, and is evaluated after those rounds.
 *
 * <p>In SWIM, all peers are members from the start. Their periods are aligned and failures occur at the start of a period, so detection is
 * counted in whole periods. A slow member's messages are delayed in both directions while its timers keep running, so SWIM's usual pause
 * detection does not apply.
 */
public final class MembershipExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure how a membership protocol detects and repairs a mass failure.",
            """
            Prints how well the live peers are connected at the end (and before the failure, in the values that end in \
            Before), the rounds until a crash is detected, and how often a live peer was declared dead.
            """,
            List.of(
                    "--protocol hyparview --peers 10000 --fail 0.5",
                    "--protocol swim --peers 128 --slow 0.1 --lifeguard on --heal-rounds 300 --json"),
            """
            clustering = Clustering coefficient
            clusteringBefore = Clustering coefficient, before the failure
            connected = 1 if connected
            connectedBefore = 1 if connected, before the failure
            deadShare = Share of dead view entries
            deadShareBefore = Share of dead view entries, before the failure
            degree = Live peers in a view
            degreeBefore = Live peers in a view, before the failure
            detectionPeriods = Rounds to detect a failure
            falsePositives = False failure reports
            falsePositivesHealthy = False reports of peers that are not slow
            falselyJudged = Peers falsely reported as failed
            floodReach = Share reached by a flood at the failure
            floodReachHealed = Share reached by a flood at the end
            inDegreeSd = Standard deviation of the in-degree
            inDegreeSdBefore = Standard deviation of the in-degree, before the failure
            largestComponent = Share in the largest component
            largestComponentBefore = Share in the largest component, before the failure
            messagesPerPeerRound = Messages per peer and round
            pathLength = Average shortest path
            pathLengthBefore = Average shortest path, before the failure
            symmetry = Share of mutual view entries
            symmetryBefore = Share of mutual view entries, before the failure
            lastVerdictPeriods = Rounds until the last verdict
            verdictPeriods = Rounds until the first verdict
            """);

    private static final int ROUND = MembershipNetwork.ROUND_TICKS;
    /** In each tick, the network grows by one peer plus one for every this many members. */
    private static final int GROWTH = 200;

    /** The duration of a flood, long enough for the slowest repair to forward the item. */
    private static final int FLOOD = 2 * ROUND;

    private static final int REJOIN_CONTACTS = 3;
    private static final int ROUNDS_MAX = 100_000;
    private static final int SIZE_MAX = 1000;
    private static final int SWIM_PEERS_MAX = 20_000;
    /** Limits the memory for the views of seeds, and for SWIM's entries about dead peers. */
    private static final long ENTRIES_MAX = 5_000_000;

    private enum Protocol {
        HYPARVIEW,
        CYCLON,
        SEEDS,
        SWIM
    }

    private final int peers = parameters.peers(1000);
    private final Protocol protocol = parameters
            .choice("--protocol", Protocol.HYPARVIEW)
            .help("Membership protocol: hyparview (stable neighbours with backups), cyclon (peers swap neighbours),"
                    + " swim (every member knows all others, and pings to detect failures) or seeds (central servers"
                    + " list the peers).");
    private final double fail =
            parameters.share("--fail", 0).below(1).help("Fraction of the peers that crash at the same moment.");
    private final double loss = parameters.loss();
    private final int rounds = parameters
            .integer("--rounds", 20)
            .alias("--periods")
            .defaultWith(50, Protocol.CYCLON)
            .between(1, ROUNDS_MAX)
            .help("Number of protocol rounds before the crash.");
    private final int healRounds = parameters
            .integer("--heal-rounds", 10)
            .defaultWith(50, Protocol.CYCLON)
            .defaultWith(60, Protocol.SWIM)
            .between(1, ROUNDS_MAX)
            .help("Number of protocol rounds after the crash, in which the network can repair itself.");
    private final int contacts = parameters
            .integer("--contacts", 0)
            .only(Protocol.HYPARVIEW, Protocol.CYCLON, Protocol.SEEDS)
            .atLeast(0)
            .atMost("--peers", peers)
            .help(
                    "Number of bootstrap peers through which the others join; 0 means any member, or one server of seeds.");
    private final int view = parameters
            .integer("--view", 5)
            .only(Protocol.HYPARVIEW, Protocol.CYCLON, Protocol.SEEDS)
            .defaultWith(20, Protocol.CYCLON, Protocol.SEEDS)
            .between(1, SIZE_MAX)
            .help("Number of neighbours that each peer keeps (its view; in hyparview, the active view).");
    private final int reserve = parameters
            .integer("--reserve", 6 * view)
            .only(Protocol.HYPARVIEW)
            .defaultMeans("six times --view")
            .between(1, SIZE_MAX)
            .help("Number of backup peers that replace failed neighbours (the passive view).");
    private final boolean replace = parameters
            .onOff("--replace", true)
            .only(Protocol.HYPARVIEW)
            .help("Whether a peer looks for a new neighbour after one drops it.");
    private final int refresh = parameters
            .integer("--refresh", 30)
            .only(Protocol.HYPARVIEW)
            .between(0, SIZE_MAX)
            .help("Each peer asks a bootstrap peer for a new neighbour every N rounds; 0 disables this.");
    private final int silence = parameters
            .integer("--silence", 0)
            .only(Protocol.HYPARVIEW)
            .atLeast(0)
            .help("Rounds without a keep-alive after which a neighbour counts as failed; with 0, a failure is"
                    + " noticed when sending fails, as with TCP.");
    private final int shuffle = parameters
            .integer("--shuffle", Math.min(view, CyclonConfig.DEFAULT.shuffleLength()))
            .only(Protocol.CYCLON)
            .defaultMeans(CyclonConfig.DEFAULT.shuffleLength() + ", or --view if that is less")
            .atLeast(1)
            .atMost("--view", view)
            .help("Number of neighbours that two peers swap in each round.");
    private final int helpers = parameters
            .integer("--helpers", SwimConfig.DEFAULT.helpers())
            .only(Protocol.SWIM)
            .atLeast(0)
            .help("Number of other members that are asked to ping a member that did not answer.");
    private final boolean roundRobin = parameters
            .onOff("--round-robin", true)
            .only(Protocol.SWIM)
            .help("Ping the members in shuffled order (on) or at random (off).");
    private final boolean suspicion = parameters
            .onOff("--suspicion", true)
            .only(Protocol.SWIM)
            .help("Suspect a silent member first (on), or declare it dead at once (off).");
    private final int suspicionFactor = parameters
            .integer("--suspicion-factor", SwimConfig.DEFAULT.suspicionFactor())
            .only(Protocol.SWIM)
            .onlyIf(suspicion, "with --suspicion on")
            .atLeast(1)
            .help("A suspected member is declared dead after N × log10(members) rounds.");
    private final boolean lifeguard = parameters
            .onOff("--lifeguard", false)
            .only(Protocol.SWIM)
            .help("Use the Lifeguard extensions, which keep slow members from declaring healthy ones dead.");
    private final double slowShare = parameters
            .share("--slow", 0)
            .only(Protocol.SWIM)
            .help("Fraction of the members that are overloaded after the crash, so that their messages are delayed.");
    private final int slowRounds = parameters
            .integer("--slow-rounds", 20)
            .only(Protocol.SWIM)
            .between(1, SIZE_MAX)
            .help("Number of rounds for which a member stays overloaded; it then works for a quarter as long.");

    public MembershipExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(
                protocol != Protocol.HYPARVIEW || view > 1,
                "with --protocol hyparview, --view must be at least 2, not 1");
        require(
                parameters.isGiven("--slow") || !parameters.isGiven("--slow-rounds"),
                "--slow-rounds has no effect without --slow");
        require(suspicion || !lifeguard, "--lifeguard on has no effect with --suspicion off");
        if (protocol == Protocol.SEEDS) {
            require(
                    contacts <= SeedsConfig.DEFAULT.seedsMax(),
                    "with --protocol seeds, --contacts must be at most " + SeedsConfig.DEFAULT.seedsMax() + ", not "
                            + contacts);
            require(
                    (long) view * peers <= ENTRIES_MAX,
                    "with --protocol seeds, --peers times --view must be at most " + ENTRIES_MAX + ", not " + peers
                            + " times " + view);
        }
        require(
                protocol != Protocol.SWIM || (peers <= SWIM_PEERS_MAX && peers * fail * peers <= ENTRIES_MAX),
                "swim stores the full membership at every peer, so it supports up to " + SWIM_PEERS_MAX
                        + " peers, and peers times failing peers up to " + ENTRIES_MAX + "; lower --peers or --fail");
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        SplittableRandom draws = seeds.topology();
        FailureDetectionStats tally = new FailureDetectionStats(peers, ROUND);
        int[] joinsAt = new int[peers];
        for (int peer = 1; peer < peers; peer++) {
            joinsAt[peer] = contact(peer, draws);
        }
        SplittableRandom rejoinRandom = draws.split();
        MembershipNetwork crowd = crowd(seeds, peer -> rejoinContacts(peer, joinsAt[peer], rejoinRandom), tally);
        tally.of(crowd.crowd());
        if (!crowd.complete()) {
            joinAll(crowd, joinsAt);
        }
        long joined = crowd.crowd().sent();
        crowd.crowd().run(crowd.crowd().tick() + rounds * ROUND);
        Outcome outcome = new Outcome(seed);
        double messages = (double) (crowd.crowd().sent() - joined) / peers / rounds;
        SplittableRandom samples = draws.split();
        if (fail > 0) {
            crowd.measure(outcome::with, "Before", samples);
        }
        PeerRoles cast = new PeerRoles(seeds, peers, fail);
        cast.killIn(crowd.crowd());
        tally.killed(crowd.crowd().tick());
        int source = cast.source();
        double reach = crowd.flood(source, FLOOD);
        boolean[] slow = chooseSlow(cast);
        tally.slow(slow);
        for (int round = 0; round < healRounds; round++) {
            delay(crowd.crowd(), slow, round);
            crowd.crowd().run(crowd.crowd().tick() + ROUND);
        }
        crowd.measure(outcome::with, "", samples);
        double healed = crowd.flood(source, FLOOD);
        crowd.detections(outcome::with);
        return outcome.with("falsePositives", (double) tally.falseVerdicts())
                .with("falsePositivesHealthy", (double) tally.falseVerdictsOnHealthy())
                .with("falselyJudged", tally.falselyJudged())
                .with("floodReach", reach / cast.living())
                .with("floodReachHealed", healed / cast.living())
                .with("messagesPerPeerRound", messages);
    }

    /** Creates the network, in which a protocol's period is one round. */
    private MembershipNetwork crowd(RunSeeds seeds, IntFunction<int[]> known, FailureDetectionStats tally) {
        Links links = Links.UNIT.loss(loss);
        long roundNs = MembershipNetwork.ROUND_NS;
        Duration round = Duration.ofNanos(roundNs);
        return switch (protocol) {
            case HYPARVIEW -> {
                HyParViewConfig config = HyParViewConfig.DEFAULT
                        .views(view, reserve)
                        .times(roundNs, roundNs / 10, refresh == 0 ? HyParViewConfig.NEVER : refresh * roundNs)
                        .silentPeriodsMax(silence)
                        .replaceDisconnected(replace);
                yield new HyParViewNetwork(seeds, peers, links, config, known, tally);
            }
            case CYCLON ->
                new CyclonNetwork(
                        seeds, peers, links, CyclonConfig.DEFAULT.period(round).sizes(view, shuffle), tally);
            case SEEDS -> {
                SeedsConfig config = SeedsConfig.DEFAULT.viewMax(view).times(round, Duration.ofNanos(roundNs * 7 / 2));
                yield new SeedListNetwork(seeds, peers, links, config, Math.max(1, contacts), tally);
            }
            case SWIM -> {
                SwimConfig config = SwimConfig.DEFAULT
                        .times(round, Duration.ofNanos(roundNs * 3 / 10))
                        .probes(helpers, roundRobin)
                        .suspicion(suspicion, suspicionFactor, lifeguard ? Lifeguard.ON : Lifeguard.OFF);
                yield new SwimNetwork(seeds, peers, links, config, tally);
            }
        };
    }

    private boolean[] chooseSlow(PeerRoles cast) {
        boolean[] slow = new boolean[peers];
        for (int left = (int) (cast.living() * slowShare); left > 0; ) {
            int peer = cast.source();
            left -= slow[peer] ? 0 : 1;
            slow[peer] = true;
        }
        return slow;
    }

    /** Begins to delay the messages of the slow peers, if that is due in this round. */
    private void delay(Crowd<?, ?, ?> crowd, boolean[] slow, int round) {
        if (slowShare == 0 || round % (slowRounds + Math.max(1, slowRounds / 4)) != 0) {
            return;
        }
        for (int peer = 0; peer < peers; peer++) {
            if (slow[peer]) {
                crowd.hold(peer, crowd.tick() + slowRounds * ROUND);
            }
        }
    }

    private int contact(int joiner, SplittableRandom draws) {
        return draws.nextInt(contacts == 0 ? joiner : Math.min(contacts, joiner));
    }

    /** Returns the contacts through which a peer can rejoin later, starting with its first contact. */
    private int[] rejoinContacts(int peer, int first, SplittableRandom draws) {
        int[] known = new int[REJOIN_CONTACTS];
        known[0] = first;
        for (int i = 1; i < known.length; i++) {
            known[i] = draws.nextInt(contacts == 0 ? Math.max(1, peer) : contacts);
        }
        return known;
    }

    private void joinAll(MembershipNetwork crowd, int[] joinsAt) {
        int tick = 0;
        for (int next = 0; next < peers; ) {
            int end = Math.min(peers, next + 1 + next / GROWTH);
            while (next < end) {
                crowd.join(next, joinsAt[next]);
                next++;
            }
            crowd.crowd().run(++tick);
        }
    }
}
