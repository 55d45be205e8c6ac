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
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.Retired;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig.Mode;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyMachine;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyMessage;
import java.time.Duration;
import java.util.Arrays;

/**
 * Measures anti-entropy. Some peers start with an item, and each peer reconciles with a random partner in synchronous
 * rounds, until all live peers have the item or none offers it any more. The outcome contains:
 *
 * <ul>
 *   <li>{@code residueByRound}: the fraction of live peers without the item, before the first round and after each;
 *       {@code theoryByRound}: the values that the recurrence predicts from the same start;
 *   <li>{@code residueBefore}, {@code residueAfterOne}, {@code residue}: the residue before the first round, after it,
 *       and at the end;
 *   <li>{@code roundsToAll}: the round after which all peers had the item, or NaN;
 *   <li>{@code copiesPerPeer}: the copies sent; {@code controlPerPeer}: all other messages.
 * </ul>
 *
 * @param informed the fraction of peers that start with the item, at least one peer; with bimodal multicast, one peer
 *     sends it to all
 * @param offered the rounds for which a peer offers the item, or {@link AntiEntropyConfig#FOREVER}
 * @param bimodal whether the run starts with a multicast
 */
record RepairExperiment(Mode mode, int peers, double informed, double loss, double dead, int offered, boolean bimodal)
        implements Experiment {
    static final String LABELS = """
            controlPerPeer = Control messages per peer
            copiesPerPeer = Copies sent per peer
            residue = Share of peers not reached
            residueAfterOne = Not reached after one round
            residueBefore = Not reached before the repair
            residueByRound = Share not reached, by round
            roundsToAll = Rounds to reach all peers
            theoryByRound = Predicted share, by round
            """;

    /** A round is long enough for a digest, a request and a copy. */
    private static final int ROUND_TICKS = 4;

    private static final int ROUNDS_MAX = 10_000;

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        AntiEntropyConfig config = AntiEntropyConfig.DEFAULT
                .mode(mode)
                .roundsOffered(offered)
                .period(Duration.ofNanos(ROUND_TICKS * Crowd.TICK_NS));
        Tally tally = new Tally();
        long firstNs = ROUND_TICKS * Crowd.TICK_NS;
        Crowd<AntiEntropyMessage, Publish, EpidemicEvent> crowd = new Crowd<>(
                seeds,
                peers,
                Links.UNIT.loss(loss),
                p -> bimodal
                        ? AntiEntropyMachine.bimodal(config, p, peers, firstNs)
                        : AntiEntropyMachine.alone(config, View.full(p, peers), firstNs),
                tally);
        cast.killIn(crowd);
        int first = bimodal ? 1 : Math.max(1, (int) (cast.living() * informed));
        while (tally.have < first) {
            crowd.command(cast.source(), new Publish(new Item(1, Bytes.EMPTY)));
        }
        crowd.run(ROUND_TICKS - 1);
        double[] residues = new double[16];
        residues[0] = 1 - (double) tally.have / cast.living();
        int rounds = 0;
        while (tally.have < cast.living() && tally.offering > 0 && rounds < ROUNDS_MAX) {
            rounds++;
            crowd.run((rounds + 1) * ROUND_TICKS - 1);
            residues = rounds == residues.length ? Arrays.copyOf(residues, 2 * rounds) : residues;
            residues[rounds] = 1 - (double) tally.have / cast.living();
        }
        residues = Arrays.copyOf(residues, rounds + 1);
        return new Outcome(seed)
                .with("residueByRound", residues)
                .with("theoryByRound", theory(residues[0], rounds))
                .with("residueBefore", residues[0])
                .with("residueAfterOne", residues[Math.min(1, rounds)])
                .with("residue", residues[rounds])
                .with("roundsToAll", tally.have == cast.living() ? rounds : Double.NaN)
                .with("copiesPerPeer", (double) tally.copies / cast.living())
                .with("controlPerPeer", (double) tally.control / cast.living());
    }

    private double[] theory(double residue, int rounds) {
        double[] residues = new double[rounds + 1];
        residues[0] = residue;
        for (int i = 1; i <= rounds; i++) {
            residues[i] = Theory.antiEntropy(mode, residues[i - 1], loss, 1 - dead);
        }
        return residues;
    }

    /** Counts the informed peers and the messages sent. */
    private static final class Tally implements CrowdWatch<AntiEntropyMessage, EpidemicEvent> {
        private int have;
        private int offering;
        private long copies;
        private long control;

        @Override
        public void sent(int from, int to, AntiEntropyMessage message) {
            switch (message) {
                case AntiEntropyMessage.Copy copy -> copies++;
                case AntiEntropyMessage.Digest digest -> control++;
                case AntiEntropyMessage.Want want -> control++;
            }
        }

        @Override
        public void event(int peer, int tick, EpidemicEvent event) {
            switch (event) {
                case Delivered delivered -> {
                    have++;
                    offering++;
                }
                case Retired retired -> offering--;
            }
        }
    }
}
