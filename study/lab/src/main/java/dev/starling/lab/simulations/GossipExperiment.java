package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.Theory;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.Retired;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.gossip.GossipConfig;
import dev.starling.overlay.epidemic.gossip.GossipMachine;
import dev.starling.overlay.epidemic.gossip.GossipMessage;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the spread of one item by gossip in synchronous rounds with full membership. A run ends when all live peers
 * have the item or none forwards it any more. The outcome contains:
 *
 * <ul>
 *   <li>{@code infectedByRound}: the fraction of live peers that have the item, before the first round and after each;
 *   <li>{@code roundsTo999}, {@code roundsToAll}: the round after which 99.9 % and all peers had it, or NaN;
 *   <li>{@code messagesPerPeer}, {@code requestsPerPeer}: the copies and pull requests sent per live peer;
 *   <li>{@code reach}: the final fraction;
 *   <li>{@code theory}: the closed form, if there is one: the rounds to reach all peers for unlimited push, or the
 *       reach of infect-and-die push.
 * </ul>
 *
 * <p>Failures are undetected, so dead peers stay in every view.
 */
public final class GossipExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Gossip: an item spreads in rounds among peers that all know each other.",
            """
            Prints the fraction of peers that have the item after each round (infectedByRound) and at the end (reach), the \
            rounds until 99.9 percent and all of them have it, and the messages per peer.
            """,
            List.of(
                    "--mode push --fanout 1 --peers 10000 --loss 0.5 --runs 20",
                    "--mode push --fanout 3 --policy die --dead 0.3 --json"),
            """
            infectedByRound = Share reached, by round
            messagesPerPeer = Copies sent per peer
            reach = Share of live peers reached
            requestsPerPeer = Pull requests per peer
            roundsTo999 = Rounds to reach 99.9 %
            roundsToAll = Rounds to reach all peers
            theory = Predicted rounds, or predicted share
            """);

    /** A round is long enough for a request and its response. */
    private static final int ROUND_TICKS = 4;

    private static final int ROUNDS_MAX = 100_000;
    private static final double NEARLY_ALL = 0.999;

    private enum Policy {
        FOREVER,
        DIE
    }

    private final int peers = parameters.peers(1000);
    private final GossipConfig.Mode mode = parameters
            .choice("--mode", GossipConfig.Mode.PUSH)
            .help(
                    "Direction of the exchange: push (a peer sends what it has), pull (it asks for what it lacks) or push-pull (both).");
    private final int fanout =
            parameters.integer("--fanout", 1).atLeast(1).help("Number of random peers that a peer contacts per round.");
    private final Policy policy = parameters
            .choice("--policy", Policy.FOREVER)
            .help("How long a peer passes on a message: forever (in every later round), or die (in one round).");
    private final double dead = parameters.dead();
    private final double loss = parameters.loss();

    public GossipExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        GossipConfig config = GossipConfig.DEFAULT
                .mode(mode)
                .fanout(fanout)
                .roundsHot(policy == Policy.FOREVER ? GossipConfig.FOREVER : 1)
                .period(Duration.ofNanos(ROUND_TICKS * Crowd.TICK_NS));
        Tally tally = new Tally();
        Crowd<GossipMessage, Publish, EpidemicEvent> crowd = new Crowd<>(
                seeds, peers, Links.UNIT.loss(loss), p -> new GossipMachine(config, View.full(p, peers), 0), tally);
        cast.killIn(crowd);
        crowd.command(cast.source(), new Publish(new Item(1, Bytes.EMPTY)));
        int living = cast.living();
        double[] byRound = new double[64];
        byRound[0] = 1.0 / living;
        int rounds = 0;
        while (tally.informed < living && tally.hot > 0 && rounds < ROUNDS_MAX) {
            rounds++;
            crowd.run(rounds * ROUND_TICKS - 1);
            byRound = rounds == byRound.length ? Arrays.copyOf(byRound, 2 * rounds) : byRound;
            byRound[rounds] = (double) tally.informed / living;
        }
        byRound = Arrays.copyOf(byRound, rounds + 1);
        return new Outcome(seed)
                .with("infectedByRound", byRound)
                .with("roundsTo999", firstRound(byRound, NEARLY_ALL))
                .with("roundsToAll", firstRound(byRound, 1))
                .with("messagesPerPeer", (double) tally.copies / living)
                .with("requestsPerPeer", (double) tally.requests / living)
                .with("reach", byRound[rounds])
                .with("theory", theory());
    }

    private static double firstRound(double[] byRound, double share) {
        for (int i = 0; i < byRound.length; i++) {
            if (byRound[i] >= share) {
                return i;
            }
        }
        return Double.NaN;
    }

    /** Returns the prediction. Of f messages per round, f·(1 − loss)·(1 − dead) arrive at live peers. */
    private double theory() {
        if (mode != GossipConfig.Mode.PUSH) {
            return Double.NaN;
        }
        double arriving = fanout * (1 - loss) * (1 - dead);
        return policy == Policy.FOREVER
                ? Theory.pushRounds(peers * (1 - dead), arriving)
                : Theory.infectAndDieReach(arriving);
    }

    /** Counts the informed peers and the messages sent. */
    private static final class Tally implements CrowdWatch<GossipMessage, EpidemicEvent> {
        private int informed;
        /** The number of peers that forward the item in this round or the next. */
        private int hot;

        private long copies;
        private long requests;

        @Override
        public void sent(int from, int to, GossipMessage message) {
            if (message instanceof GossipMessage.Pull) {
                requests++;
            } else {
                copies++;
            }
        }

        @Override
        public void event(int peer, int tick, EpidemicEvent event) {
            switch (event) {
                case Delivered delivered -> {
                    informed++;
                    hot++;
                }
                case Retired retired -> hot--;
            }
        }
    }
}
