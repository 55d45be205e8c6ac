package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.lab.PeerRoles;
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
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.flood.FloodConfig;
import dev.starling.overlay.epidemic.flood.FloodMachine;
import dev.starling.overlay.epidemic.flood.FloodMessage;
import java.util.Arrays;
import java.util.List;

/**
 * Measures consecutive floods from random sources over a random graph. The outcome contains these means per flood:
 *
 * <ul>
 *   <li>{@code messages}: transmissions, including those that are lost or sent to dead peers;
 *   <li>{@code duplicates}: transmissions to a peer that already had the item;
 *   <li>{@code reach}: live peers reached, excluding the source; {@code reachShare}: the fraction of live peers
 *       reached, including the source;
 *   <li>{@code reachByTtl}: the number of peers reached after each hop;
 *   <li>{@code lastHop}: the highest hop count of a first copy;
 *   <li>{@code treeBound}: the number of peers that this TTL could reach if no paths merged (infinite without a TTL);
 *   <li>{@code predicted}: 2E − (N − 1), which applies to a connected graph without TTL, failures or loss.
 * </ul>
 */
public final class FloodExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Flooding: each peer forwards to all neighbours and suppresses duplicates.",
            """
            Prints the messages and duplicates per flood, the peers reached besides the source (reach) and after each hop \
            (reachByTtl), and how many the TTL could reach if no paths merged (treeBound).
            """,
            List.of(
                    "--graph regular:4 --ttl 7 --peers 10000 --json",
                    "--graph regular:6 --peers 1000000 --runs 1 --cost"),
            """
            duplicates = Duplicates
            lastHop = Hops to the farthest peer
            links = Links
            messages = Messages sent
            predicted = Predicted messages
            reach = Peers reached
            reachByTtl = Peers reached, by TTL
            reachShare = Share of live peers reached
            treeBound = Most peers within the TTL
            """);

    private static final int TICKS_MAX = 1 << 30;

    private final int peers = parameters.peers(1000);
    private final GraphKind graph = parameters.graph("regular:6");
    private final int ttl = parameters
            .integer("--ttl", FloodConfig.UNLIMITED)
            .defaultMeans("unlimited")
            .atLeast(1)
            .help("Maximum number of hops of a message.");
    private final int floods = parameters.integer("--messages", 1).atLeast(1).help("Number of messages per run.");
    private final double dead = parameters.dead();
    private final Links links = new Links(parameters.loss(), 1, parameters.latencyTicks());

    public FloodExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        Graph drawn = graph.draw(peers, seeds.topology());
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        FloodConfig config = FloodConfig.DEFAULT.ttl(ttl).neighboursMax(peers);
        Tally tally = new Tally();
        Crowd<FloodMessage, Publish, Delivered> crowd =
                new Crowd<>(seeds, peers, links, p -> new FloodMachine(config, drawn.neighbours(p)), tally);
        cast.killIn(crowd);
        double bound = 0;
        for (int i = 0; i < floods; i++) {
            int source = cast.source();
            crowd.command(source, new Publish(new Item(i + 1L, Bytes.EMPTY)));
            crowd.run(TICKS_MAX);
            tally.floodEnds();
            bound += ttl == FloodConfig.UNLIMITED ? Double.POSITIVE_INFINITY : drawn.treeBound(source, ttl);
        }
        return outcome(seed, drawn, cast, crowd, tally, bound / floods);
    }

    private Outcome outcome(long seed, Graph drawn, PeerRoles cast, Crowd<?, ?, ?> crowd, Tally tally, double bound) {
        double reached = (double) tally.delivered() / floods;
        long arrived = crowd.sent() - crowd.lost() - crowd.toDead();
        boolean exact = ttl == FloodConfig.UNLIMITED && dead == 0 && links.loss() == 0 && drawn.connected();
        return new Outcome(seed)
                .with("messages", (double) crowd.sent() / floods)
                .with("duplicates", (double) (arrived - (tally.delivered() - floods)) / floods)
                .with("reach", reached - 1)
                .with("reachShare", reached / cast.living())
                .with("reachByTtl", tally.reachByHop(floods))
                .with("lastHop", (double) tally.lastHops / floods)
                .with("treeBound", bound)
                .with("links", drawn.links())
                .with("predicted", exact ? 2.0 * drawn.links() - (peers - 1) : Double.NaN);
    }

    /** Counts first copies by hop. */
    private static final class Tally implements CrowdWatch<FloodMessage, Delivered> {
        private long[] byHop = new long[16];
        private int lastHop;
        private long lastHops;

        @Override
        public void event(int peer, int tick, Delivered event) {
            int hop = event.hops();
            if (hop >= byHop.length) {
                byHop = Arrays.copyOf(byHop, Math.max(hop + 1, 2 * byHop.length));
            }
            byHop[hop]++;
            lastHop = Math.max(lastHop, hop);
        }

        void floodEnds() {
            lastHops += lastHop;
            lastHop = 0;
        }

        long delivered() {
            return Arrays.stream(byHop).sum();
        }

        /** Returns the number of other peers that had the item after 1, 2, … hops. */
        double[] reachByHop(int floods) {
            int last = byHop.length - 1;
            while (last > 0 && byHop[last] == 0) {
                last--;
            }
            double[] reach = new double[last];
            double sum = 0;
            for (int hop = 1; hop <= last; hop++) {
                sum += byHop[hop];
                reach[hop - 1] = sum / floods;
            }
            return reach;
        }
    }
}
