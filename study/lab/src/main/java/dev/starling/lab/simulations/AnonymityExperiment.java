package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.GraphKind;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.dandelion.DandelionConfig;
import dev.starling.overlay.epidemic.dandelion.DandelionMachine;
import dev.starling.overlay.epidemic.dandelion.DandelionMessage;
import dev.starling.overlay.epidemic.flood.FloodConfig;
import dev.starling.overlay.epidemic.flood.FloodMachine;
import dev.starling.overlay.epidemic.flood.FloodMessage;
import dev.starling.overlay.epidemic.gossip.GossipConfig;
import dev.starling.overlay.epidemic.gossip.GossipMachine;
import dev.starling.overlay.epidemic.gossip.GossipMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * Measures how well colluding spies identify the source of a message. The spies follow the protocol, pool their
 * observations and suspect the sender of the first copy that any of them received (the first-spy estimator), breaking
 * ties at random. Messages originate at honest peers. The outcome contains:
 *
 * <ul>
 *   <li>{@code precision}: the fraction of correct guesses; {@code predicted}: its closed form, which is 1 − (1 − p)^d
 *       for a flood over equal latencies, and the optimum p for a Dandelion stem;
 *   <li>{@code seen}: the fraction of messages that any spy received;
 *   <li>{@code ticks}: the mean time until a message's last delivery; {@code messages}: the transmissions per message;
 *   <li>{@code reach}: the fraction of peers reached.
 * </ul>
 */
public final class AnonymityExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure how well colluding spies can guess a message's origin.",
            """
            Prints the fraction of correct guesses. Dandelion's authors call it recall, but its JSON field is named \
            precision.
            """,
            List.of("--spread dandelion --spies 0.2"),
            """
            messages = Copies sent per message
            precision = Share of sources identified
            predicted = Predicted share
            reach = Share of live peers reached
            seen = Share seen by a spy
            ticks = Ticks to the last delivery
            """);

    private static final int TICKS_MAX = 1 << 29;

    /** The dissemination protocol. */
    private enum Protocol {
        FLOOD,
        /** Each peer pushes the message once to random peers. */
        GOSSIP,
        DANDELION
    }

    private final int peers = parameters.peers(1000, 3, Double.POSITIVE_INFINITY);
    private final Protocol protocol = parameters
            .choice("--spread", Protocol.FLOOD)
            .help("How messages spread: flood (to all neighbours), gossip (to --fanout random peers)"
                    + " or dandelion (along one random path first, then by flooding).");
    private final double spies = parameters
            .share("--spies", 0.1)
            .below(1)
            .help("Fraction of the peers that are spies and pool what they observe.");
    private final double fluff = parameters
            .share("--fluff", 0.1)
            .above(0)
            .help("For dandelion: probability that a peer stops relaying along one path and broadcasts.");
    private final int fanout = parameters
            .integer("--fanout", 5)
            .atLeast(1)
            .help("For gossip: number of random peers that a message is forwarded to.");
    private final int items = parameters.integer("--messages", 100).atLeast(1).help("Number of messages per run.");
    private final GraphKind graph = parameters.graph("regular:8");
    private final int latencyTicks = parameters.latencyTicks();

    public AnonymityExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        Graph drawn = graph.draw(peers, seeds.topology());
        SplittableRandom random = seeds.roles();
        boolean[] spying = spying(random);
        Observations observations = new Observations(spying);
        FloodConfig flood = FloodConfig.DEFAULT.neighboursMax(peers);
        switch (protocol) {
            case FLOOD ->
                this.<FloodMessage, Delivered>spread(
                        seeds,
                        spying,
                        observations,
                        m -> m.item().id(),
                        p -> new FloodMachine(flood, drawn.neighbours(p)),
                        random);
            case GOSSIP -> {
                GossipConfig config = GossipConfig.DEFAULT
                        .mode(GossipConfig.Mode.PUSH)
                        .fanout(fanout)
                        .roundsHot(1)
                        .period(Duration.ofNanos(2L * Crowd.TICK_NS));
                this.<GossipMessage, EpidemicEvent>spread(
                        seeds,
                        spying,
                        observations,
                        m -> m instanceof GossipMessage.Push push ? push.item().id() : 0,
                        p -> new GossipMachine(config, View.full(p, peers), 0),
                        random);
            }
            case DANDELION -> {
                DandelionConfig config = DandelionConfig.DEFAULT.with(fluff, flood);
                this.<DandelionMessage, Delivered>spread(
                        seeds,
                        spying,
                        observations,
                        AnonymityExperiment::item,
                        p -> new DandelionMachine(config, drawn.neighbours(p)),
                        random);
            }
        }
        double share = (double) spyCount() / peers;
        double degree = 2.0 * drawn.links() / peers;
        return new Outcome(seed)
                .with("precision", observations.right / items)
                .with(
                        "predicted",
                        switch (protocol) {
                            case FLOOD -> latencyTicks == 1 ? 1 - Math.pow(1 - share, degree) : Double.NaN;
                            case GOSSIP -> Double.NaN;
                            case DANDELION -> share;
                        })
                .with("seen", (double) observations.seen / items)
                .with("ticks", (double) observations.ticks / items)
                .with("messages", (double) observations.sent / items)
                .with("reach", (double) observations.delivered / items / peers);
    }

    private int spyCount() {
        return Math.min(peers - 1, (int) Math.round(peers * spies));
    }

    /** Selects the spies with Floyd's sampling algorithm, which makes every subset equally likely. */
    private boolean[] spying(SplittableRandom random) {
        boolean[] spying = new boolean[peers];
        for (int i = peers - spyCount(); i < peers; i++) {
            int one = random.nextInt(i + 1);
            spying[spying[one] ? i : one] = true;
        }
        return spying;
    }

    private static long item(DandelionMessage message) {
        return switch (message) {
            case DandelionMessage.Stem m -> m.item().id();
            case DandelionMessage.Fluff m -> m.copy().item().id();
        };
    }

    private <M, E extends EpidemicEvent> void spread(
            RunSeeds seeds,
            boolean[] spying,
            Observations observations,
            ToLongFunction<M> itemOf,
            IntFunction<Machine<OverlayInput<M, Publish>, OverlayOutput<M, E>>> make,
            SplittableRandom random) {
        Crowd<M, Publish, E> crowd = new Crowd<>(
                seeds,
                peers,
                new Links(0, 1, latencyTicks),
                p -> spying[p] ? new SpyMachine<>(make.apply(p), itemOf, observations) : make.apply(p),
                observations.watch());
        for (int i = 0; i < items; i++) {
            int source = random.nextInt(peers);
            while (spying[source]) {
                source = random.nextInt(peers);
            }
            int begin = crowd.tick();
            observations.begins(begin);
            crowd.command(source, new Publish(new Item(i + 1L, Bytes.EMPTY)));
            crowd.run(TICKS_MAX);
            observations.guess(i + 1L, source);
        }
    }

    /** The pooled observations of the spies, and the other counters of a run. */
    private static final class Observations implements SpyMachine.Observer {
        private final boolean[] spying;
        private final Map<Long, List<Integer>> first = new HashMap<>();
        private final Map<Long, Long> firstNs = new HashMap<>();
        private double right;
        private long seen;
        private long ticks;
        private long sent;
        private long delivered;
        private int began;
        private int last;

        Observations(boolean[] spying) {
            this.spying = spying;
        }

        @Override
        public void saw(long item, int from, long atNs) {
            if (spying[from]) {
                return;
            }
            long at = firstNs.computeIfAbsent(item, none -> atNs);
            if (at == atNs) {
                first.computeIfAbsent(item, none -> new ArrayList<>()).add(from);
            }
        }

        void begins(int tick) {
            began = tick;
            last = tick;
        }

        void guess(long item, int source) {
            List<Integer> suspects = first.getOrDefault(item, List.of());
            if (!suspects.isEmpty()) {
                seen++;
                right += (double) suspects.stream().filter(one -> one == source).count() / suspects.size();
            }
            ticks += last - began;
        }

        <M, E extends EpidemicEvent> CrowdWatch<M, E> watch() {
            return new CrowdWatch<>() {
                @Override
                public void sent(int from, int to, M message) {
                    sent++;
                }

                @Override
                public void event(int peer, int tick, E event) {
                    if (event instanceof Delivered) {
                        delivered++;
                        last = tick;
                    }
                }
            };
        }
    }
}
