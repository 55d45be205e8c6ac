package dev.starling.lab.simulations;

import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.reputation.EigenTrustMachine;
import dev.starling.overlay.reputation.GossipedScoreMachine;
import dev.starling.overlay.reputation.TrustCommand;
import dev.starling.overlay.reputation.TrustConfig;
import dev.starling.overlay.reputation.TrustEvent;
import dev.starling.overlay.reputation.TrustMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures reputation systems against polluters. In each cycle, every honest peer downloads ten files, each from one of
 * ten random candidates, and rates the source. Polluters serve corrupt files, rate each other well and, if scores are
 * gossiped, rate honest peers badly. The source is chosen at random, by the best gossiped score, or with a probability
 * proportional to its EigenTrust value; in the last case one choice in ten is random, to give newcomers a chance. The
 * outcome contains:
 *
 * <ul>
 *   <li>{@code rubbish}: the fraction of corrupt downloads in the last third of the cycles; {@code rubbishFirst}: the
 *       same in the first cycle;
 *   <li>{@code polluterTrust}: the polluters' fraction of all trust at the end (EigenTrust);
 *   <li>{@code messages}: the messages per peer and cycle.
 * </ul>
 *
 * <p>Peers compute their own trust values honestly, because score managers are not implemented.
 */
public final class ReputationExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure reputation systems against colluding peers that serve bad files.",
            """
            Prints the fraction of downloads that are bad files (rubbish).
            """,
            List.of("--trust gossip --polluters 0.4"),
            """
            messages = Messages per peer and cycle
            polluterTrust = Polluters' share of all trust
            rubbish = Share of corrupt downloads at the end
            rubbishFirst = Share of corrupt downloads at first
            """);

    private static final int DOWNLOADS = 10;
    private static final int CANDIDATES = 10;
    private static final int ROUNDS = 15;
    private static final double HONEST_MISTAKES = 0.05;
    private static final double NEWCOMERS = 0.1;

    /** The method of choosing a source. */
    private enum Method {
        NONE,
        GOSSIP,
        EIGENTRUST
    }

    private final int peers = parameters.peers(200, 20, 5000);
    private final Method method = parameters
            .choice("--trust", Method.EIGENTRUST)
            .help("Reputation system: none, gossip (the sum of other peers' reports) or eigentrust"
                    + " (reports weighted by the reporter's own reputation).");
    private final double polluters = parameters
            .share("--polluters", 0.3)
            .below(1)
            .help("Fraction of the peers that serve bad files and rate each other well.");
    private final int preTrusted = parameters
            .integer("--pre-trusted", 5)
            .atLeast(0)
            .help(
                    "For eigentrust: number of honest peers that all trust from the start; with 0, all have equal trust.");
    private final int cycles = parameters
            .integer("--cycles", 12)
            .atLeast(3)
            .help("Number of cycles. In each, every honest peer downloads ten files, and the reputations are updated.");

    public ReputationExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(
                preTrusted <= peers * (1 - polluters),
                "pre-trusted peers must be honest, but there are fewer than " + preTrusted
                        + " honest peers; lower --pre-trusted or --polluters");
    }

    @Override
    public Outcome run(long seed) {
        return new Run(seed).outcome(seed);
    }

    /**
     * One run. The peers are numbered with the pre-trusted ones first, then the other honest ones, and the polluters
     * last.
     */
    private final class Run implements CrowdWatch<TrustMessage, TrustEvent> {
        private final SplittableRandom random;
        private final int honest = peers - (int) Math.round(peers * polluters);
        private final double[] trust = new double[peers];
        private final List<GossipedScoreMachine> scores = new ArrayList<>();
        private final Crowd<TrustMessage, TrustCommand, TrustEvent> crowd;
        private long sent;

        Run(long seed) {
            RunSeeds seeds = new RunSeeds(seed);
            random = seeds.roles();
            List<Integer> trusted = new ArrayList<>();
            for (int i = 0; i < preTrusted; i++) {
                trusted.add(i);
            }
            TrustConfig config =
                    new TrustConfig(trusted, 0.1, Duration.ofNanos(2 * Crowd.TICK_NS), ROUNDS, peers, peers);
            crowd = new Crowd<>(seeds, peers, Links.UNIT, p -> machine(config, p), this);
        }

        private Machine<OverlayInput<TrustMessage, TrustCommand>, OverlayOutput<TrustMessage, TrustEvent>> machine(
                TrustConfig config, int peer) {
            if (method == Method.EIGENTRUST) {
                EigenTrustMachine machine = new EigenTrustMachine(config, peer);
                trust[peer] = machine.trust();
                return machine;
            }
            GossipedScoreMachine machine = new GossipedScoreMachine(config, peer, View.full(peer, peers));
            scores.add(machine);
            return machine;
        }

        Outcome outcome(long seed) {
            double first = Double.NaN;
            double late = 0;
            int lateCycles = 0;
            for (int cycle = 0; cycle < cycles; cycle++) {
                double polluted = cycle();
                first = cycle == 0 ? polluted : first;
                if (cycle >= cycles - cycles / 3) {
                    late += polluted;
                    lateCycles++;
                }
            }
            double all = 0;
            double theirs = 0;
            for (int peer = 0; peer < peers; peer++) {
                all += trust[peer];
                theirs += peer >= honest ? trust[peer] : 0;
            }
            return new Outcome(seed)
                    .with("rubbish", late / lateCycles)
                    .with("rubbishFirst", first)
                    .with("polluterTrust", method == Method.EIGENTRUST ? theirs / all : Double.NaN)
                    .with("messages", (double) sent / peers / cycles);
        }

        /** Runs one cycle of downloading, rating and aggregation, and returns the fraction of corrupt downloads. */
        private double cycle() {
            int bad = 0;
            for (int peer = 0; peer < honest; peer++) {
                for (int i = 0; i < DOWNLOADS; i++) {
                    int source = choose(peer);
                    boolean rubbish = source >= honest || random.nextDouble() < HONEST_MISTAKES;
                    bad += rubbish ? 1 : 0;
                    crowd.command(peer, new TrustCommand.Rated(source, rubbish ? 0 : 1, rubbish ? 1 : 0));
                }
            }
            for (int peer = honest; peer < peers; peer++) {
                for (int i = 0; i < DOWNLOADS; i++) {
                    crowd.command(peer, new TrustCommand.Rated(honest + random.nextInt(peers - honest), 1, 0));
                    if (method == Method.GOSSIP) {
                        crowd.command(peer, new TrustCommand.Rated(random.nextInt(honest), 0, 1));
                    }
                }
            }
            if (method != Method.NONE) {
                for (int peer = 0; peer < peers; peer++) {
                    crowd.command(peer, new TrustCommand.Begin());
                }
                crowd.runTo(crowd.tick() + 2 * ROUNDS + 2);
            }
            return (double) bad / honest / DOWNLOADS;
        }

        private int choose(int peer) {
            int[] candidates = new int[CANDIDATES];
            for (int i = 0; i < CANDIDATES; i++) {
                int drawn = random.nextInt(peers - 1);
                candidates[i] = drawn < peer ? drawn : drawn + 1;
            }
            return switch (method) {
                case NONE -> candidates[0];
                case GOSSIP -> best(scores.get(peer), candidates);
                case EIGENTRUST -> byTrust(candidates);
            };
        }

        private int best(GossipedScoreMachine scorer, int[] candidates) {
            int best = candidates[0];
            for (int candidate : candidates) {
                best = scorer.score(candidate) > scorer.score(best) ? candidate : best;
            }
            return best;
        }

        private int byTrust(int[] candidates) {
            double sum = 0;
            for (int candidate : candidates) {
                sum += trust[candidate];
            }
            if (sum == 0 || random.nextDouble() < NEWCOMERS) {
                return candidates[0];
            }
            double left = random.nextDouble() * sum;
            for (int candidate : candidates) {
                left -= trust[candidate];
                if (left < 0) {
                    return candidate;
                }
            }
            return candidates[0];
        }

        @Override
        public void sent(int from, int to, TrustMessage message) {
            sent++;
        }

        @Override
        public void event(int peer, int tick, TrustEvent event) {
            trust[peer] = event.trust();
        }
    }
}
