package dev.starling.lab.experiment;

import dev.starling.lab.OptionRange;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.membership.CyclonNetwork;
import dev.starling.lab.membership.FailureDetectionStats;
import dev.starling.lab.membership.HyParViewNetwork;
import dev.starling.lab.membership.MembershipNetwork;
import dev.starling.lab.membership.SeedListNetwork;
import dev.starling.lab.membership.SwimNetwork;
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
 *
 * @param fail the fraction of peers that fail
 * @param rounds the rounds between the last join and the failures
 * @param healRounds the rounds after the failures, not counting two for the first flood
 * @param slowness the peers that are slow after the failures
 * @param contacts the number of initial peers through which all others join; 0 selects a random member for each join
 */
public record MembershipExperiment(
        MembershipProtocol protocol,
        int peers,
        double fail,
        double loss,
        int rounds,
        int healRounds,
        int contacts,
        Slowness slowness)
        implements Experiment {
    private static final int ROUND = MembershipNetwork.ROUND_TICKS;
    /** In each tick, the network grows by one peer plus one for every this many members. */
    private static final int GROWTH = 200;

    /** The duration of a flood, long enough for the slowest repair to forward the item. */
    private static final int FLOOD = 2 * ROUND;

    private static final int REJOIN_CONTACTS = 3;
    private static final int ROUNDS_MAX = 100_000;

    public MembershipExperiment {
        OptionRange.atLeast("--peers", peers, 2);
        OptionRange.fractionBelowOne("--fail", fail);
        OptionRange.between("--rounds", rounds, 1, ROUNDS_MAX);
        OptionRange.between("--heal-rounds", healRounds, 1, ROUNDS_MAX);
        OptionRange.between("--contacts (at most --peers)", contacts, 0, peers);
    }

    /** Creates an experiment without failures or loss, with 20 rounds and 10 healing rounds, and random contacts. */
    public static MembershipExperiment of(MembershipProtocol protocol, int peers) {
        return new MembershipExperiment(protocol, peers, 0, 0, 20, 10, 0, Slowness.NONE);
    }

    /** Returns a copy in which this fraction of peers fails. */
    public MembershipExperiment fail(double share) {
        return new MembershipExperiment(protocol, peers, share, loss, rounds, healRounds, contacts, slowness);
    }

    /** Returns a copy with these numbers of rounds before and after the failures. */
    public MembershipExperiment rounds(int before, int after) {
        return new MembershipExperiment(protocol, peers, fail, loss, before, after, contacts, slowness);
    }

    /** Returns a copy with this loss rate. */
    public MembershipExperiment loss(double share) {
        return new MembershipExperiment(protocol, peers, fail, share, rounds, healRounds, contacts, slowness);
    }

    /** Returns a copy with this number of contacts and these slow peers. */
    public MembershipExperiment through(int contactPeers, Slowness slow) {
        return new MembershipExperiment(protocol, peers, fail, loss, rounds, healRounds, contactPeers, slow);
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
        boolean[] slow = slowness.choose(cast, peers);
        tally.slow(slow);
        for (int round = 0; round < healRounds; round++) {
            slowness.hold(crowd.crowd(), slow, round);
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

    private MembershipNetwork crowd(RunSeeds seeds, IntFunction<int[]> known, FailureDetectionStats tally) {
        Links links = Links.UNIT.loss(loss);
        return switch (protocol) {
            case MembershipProtocol.HyParView it ->
                new HyParViewNetwork(seeds, peers, links, it.config(), known, tally);
            case MembershipProtocol.Cyclon it -> new CyclonNetwork(seeds, peers, links, it.config(), tally);
            case MembershipProtocol.Seeds it ->
                new SeedListNetwork(seeds, peers, links, it.config(), Math.max(1, contacts), tally);
            case MembershipProtocol.Swim it -> new SwimNetwork(seeds, peers, links, it.config(), tally);
        };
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
