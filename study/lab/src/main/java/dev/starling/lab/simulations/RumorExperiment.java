package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.lab.PeerRoles;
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
import dev.starling.overlay.epidemic.rumor.RumorConfig;
import dev.starling.overlay.epidemic.rumor.RumorMachine;
import dev.starling.overlay.epidemic.rumor.RumorMessage;
import java.time.Duration;
import java.util.List;

/**
 * Measures rumor mongering of one rumor with full membership, until all sites have lost interest. The outcome contains
 * {@code residue}, the fraction of sites that never received it; {@code traffic}, the rumor messages per site;
 * {@code tAve} and {@code tLast}, the mean and maximum number of cycles until a site received it; and
 * {@code expMinusTraffic}, e^(−traffic), which is the predicted residue of every push variant.
 */
public final class RumorExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Rumor mongering after Demers et al. 1987: peers lose interest.",
            """
            Prints the fraction of peers that never hear the rumor (residue), the messages per peer (traffic), and the mean \
            and the highest number of rounds until a peer hears it (tAve, tLast).
            """,
            List.of("--variant pull --feedback on --counter on --k 2 --peers 1000 --runs 100"),
            """
            expMinusTraffic = Predicted share not reached
            residue = Share of peers not reached
            tAve = Average rounds to a peer
            tLast = Rounds to the last peer
            traffic = Messages per peer
            """);

    /** A cycle is long enough for a request, its response and the feedback. */
    private static final int CYCLE_TICKS = 4;

    private static final int CYCLES_MAX = 100_000;

    private final int peers = parameters.peers(1000);
    private final RumorConfig.Variant variant = parameters
            .choice("--variant", RumorConfig.Variant.PUSH)
            .help("Direction of the exchange: push (a peer sends the rumor) or pull (it asks for rumors).");
    private final int k = parameters
            .integer("--k", 1)
            .atLeast(1)
            .help("Number of contacts after which a peer stops spreading the rumor.");
    private final boolean feedback = parameters
            .onOff("--feedback", true)
            .help("Whether only the contacts that already knew the rumor count (on), or all (off).");
    private final boolean counter = parameters
            .onOff("--counter", true)
            .help(
                    "Whether a peer stops after --k such contacts in a row (on), or with probability 1/k after each (off).");
    private final double loss = parameters.loss();

    public RumorExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        PeerRoles cast = new PeerRoles(seeds, peers, 0);
        RumorConfig config = RumorConfig.DEFAULT
                .variant(variant, feedback, counter, k)
                .period(Duration.ofNanos(CYCLE_TICKS * Crowd.TICK_NS));
        Tally tally = new Tally();
        Crowd<RumorMessage, Publish, EpidemicEvent> crowd = new Crowd<>(
                seeds, peers, Links.UNIT.loss(loss), p -> new RumorMachine(config, View.full(p, peers), 0), tally);
        crowd.command(cast.source(), new Publish(new Item(1, Bytes.EMPTY)));
        for (int cycle = 1; tally.interested > 0 && cycle < CYCLES_MAX; cycle++) {
            crowd.run(cycle * CYCLE_TICKS - 1);
        }
        double traffic = (double) tally.rumorsSent / peers;
        return new Outcome(seed)
                .with("residue", 1 - (double) tally.heard / peers)
                .with("traffic", traffic)
                .with("tAve", tally.heard == 1 ? Double.NaN : (double) tally.cycles / (tally.heard - 1))
                .with("tLast", tally.heard == 1 ? Double.NaN : tally.lastCycle)
                .with("expMinusTraffic", Math.exp(-traffic));
    }

    /** Counts the deliveries, their times and the rumors sent. */
    private static final class Tally implements CrowdWatch<RumorMessage, EpidemicEvent> {
        private int heard;
        private int interested;
        private long rumorsSent;
        private long cycles;
        private int lastCycle;

        @Override
        public void sent(int from, int to, RumorMessage message) {
            if (message instanceof RumorMessage.Rumor) {
                rumorsSent++;
            }
        }

        @Override
        public void event(int peer, int tick, EpidemicEvent event) {
            switch (event) {
                case Delivered delivered -> {
                    heard++;
                    interested++;
                    if (delivered.hops() > 0) {
                        lastCycle = tick / CYCLE_TICKS + 1;
                        cycles += lastCycle;
                    }
                }
                case Retired retired -> interested--;
            }
        }
    }
}
