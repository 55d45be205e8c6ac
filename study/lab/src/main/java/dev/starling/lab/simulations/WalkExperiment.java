package dev.starling.lab.simulations;

import dev.starling.filesharing.gnutella.walk.Seek;
import dev.starling.filesharing.gnutella.walk.Surroundings;
import dev.starling.filesharing.gnutella.walk.WalkConfig;
import dev.starling.filesharing.gnutella.walk.WalkEvent;
import dev.starling.filesharing.gnutella.walk.WalkMachine;
import dev.starling.filesharing.gnutella.walk.WalkMessage;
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
import dev.starling.lab.search.Zipf;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Compares random walks, expanding rings and floods on one graph with one placement of objects. Searches run
 * consecutively, from random peers for random objects. The outcome contains means per search, with the prefix
 * {@code walk}, {@code ring}, {@code flood} or {@code biased}. Biased walkers prefer high-degree peers, and those peers
 * index their neighbours' objects. The defaults are the setup of Lv et al.
 *
 * <ul>
 *   <li>{@code …Success}: the fraction of successful searches;
 *   <li>{@code …Messages}: transmissions, including termination checks and the response;
 *   <li>{@code …Steps}: the hop count of the first hit, for successful searches;
 *   <li>{@code …Visits}: the peers that the query reached, including repeated visits by walkers;
 *   <li>{@code walkSaves}, {@code ringSaves}: the ratio of flood messages to walk or ring messages;
 *       {@code biasedSaves}: the ratio of walk messages to biased-walk messages;
 *   <li>{@code walkChecks}: the walk messages that are termination checks or their responses.
 * </ul>
 */
public final class WalkExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Compare random walks, expanding rings and floods as search methods.",
            """
            Prints for each method the fraction of successful searches, the messages per search, and the hops to the first \
            result.
            """,
            List.of("--walkers 32 --replication square-root"),
            """
            biasedMessages = Biased walks: messages per search
            biasedSaves = Messages of walks over biased walks
            biasedSteps = Biased walks: hops to a result
            biasedSuccess = Biased walks: success rate
            biasedVisits = Biased walks: peers visited
            floodMessages = Floods: messages per search
            floodSteps = Floods: hops to a result
            floodSuccess = Floods: success rate
            floodVisits = Floods: peers visited
            ringMessages = Expanding rings: messages per search
            ringSaves = Messages of floods over expanding rings
            ringSteps = Expanding rings: hops to a result
            ringSuccess = Expanding rings: success rate
            ringVisits = Expanding rings: peers visited
            walkChecks = Random walks: termination checks
            walkMessages = Random walks: messages per search
            walkSaves = Messages of floods over random walks
            walkSteps = Random walks: hops to a result
            walkSuccess = Random walks: success rate
            walkVisits = Random walks: peers visited
            """);

    private static final int TICKS_MAX = 1 << 30;

    /** The relation between an object's popularity and its number of copies. */
    public enum Replication {
        /** All objects have the same number of copies. */
        UNIFORM(0),
        /** The number of copies is proportional to popularity, as results from downloading. */
        PROPORTIONAL(1),
        /** The number of copies is proportional to the square root of popularity. */
        SQUARE_ROOT(0.5);

        public final double power;

        Replication(double power) {
            this.power = power;
        }
    }

    private final int peers = parameters.peers(10_000);
    private final int walkers = parameters
            .integer("--walkers", 32)
            .between(1, 65_536)
            .help("Number of random walks per search. In each, a query moves from peer to peer along random links.");
    private final int walkTtl = parameters
            .integer("--walk-ttl", 1024)
            .between(1, 1 << 24)
            .help("Maximum number of hops of each random walk.");
    private final int check = parameters
            .integer("--check", 4)
            .atLeast(1)
            .help("A random walk asks the searching peer every N hops whether the object has been found.");
    private final int ttl = parameters
            .integer("--ttl", 8)
            .atLeast(1)
            .help("Maximum number of hops for floods and expanding rings (floods with a growing hop limit).");
    private final int searches = parameters.integer("--queries", 100).atLeast(1).help("Number of searches per run.");
    private final int objects =
            parameters.integer("--items", 100).atLeast(1).help("Number of distinct objects that peers search for.");
    private final double popularity = parameters
            .number("--popularity", 1.2)
            .between(0, 5)
            .help("How strongly searches favour popular objects, as a Zipf exponent.");
    private final double copies = parameters
            .share("--copies", 0.01)
            .above(0)
            .help("Mean fraction of the peers that have a copy of an object.");
    private final Replication replication = parameters
            .choice("--replication", Replication.UNIFORM)
            .help("How many copies each object has: uniform (the same for all), proportional (to its popularity),"
                    + " or square-root (proportional to the square root of its popularity).");
    private final GraphKind graph = parameters.graph("regular:4");

    public WalkExperiment(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        Graph drawn = graph.draw(peers, seeds.topology());
        SplittableRandom random = seeds.roles();
        BitSet[] holders = placed(random.split());
        long questions = random.nextLong();
        Outcome outcome = new Outcome(seed);
        Tally walk = ask(WalkConfig.WALK.walkers(walkers, check).ttl(walkTtl), seeds, drawn, holders, questions);
        Tally ring = ask(WalkConfig.RING.ttl(ttl), seeds, drawn, holders, questions);
        Tally flood = ask(WalkConfig.FLOOD.ttl(ttl), seeds, drawn, holders, questions);
        Tally biased =
                ask(WalkConfig.WALK.walkers(walkers, check).ttl(walkTtl), seeds, drawn, holders, questions, true);
        walk.put(outcome, "walk", searches);
        ring.put(outcome, "ring", searches);
        flood.put(outcome, "flood", searches);
        biased.put(outcome, "biased", searches);
        return outcome.with("biasedSaves", (double) walk.messages / biased.messages)
                .with("walkChecks", (double) walk.checks / searches)
                .with("walkSaves", (double) flood.messages / walk.messages)
                .with("ringSaves", (double) flood.messages / ring.messages);
    }

    /** Returns the holders of each object. Every object has at least one copy. */
    private BitSet[] placed(SplittableRandom random) {
        Zipf asked = new Zipf(objects, popularity);
        double sum = 0;
        for (int i = 0; i < objects; i++) {
            sum += Math.pow(asked.share(i), replication.power);
        }
        BitSet[] holders = new BitSet[objects];
        for (int i = 0; i < objects; i++) {
            double share = Math.pow(asked.share(i), replication.power) / sum * objects * copies;
            int count = Math.clamp(Math.round(share * peers), 1, peers);
            BitSet having = new BitSet(peers);
            // Floyd's sampling algorithm makes every subset of this size equally likely.
            for (int j = peers - count; j < peers; j++) {
                int one = random.nextInt(j + 1);
                having.set(having.get(one) ? j : one);
            }
            holders[i] = having;
        }
        return holders;
    }

    private Tally ask(WalkConfig config, RunSeeds seeds, Graph drawn, BitSet[] holders, long questions) {
        return ask(config, seeds, drawn, holders, questions, false);
    }

    private Tally ask(
            WalkConfig config, RunSeeds seeds, Graph drawn, BitSet[] holders, long questions, boolean biased) {
        Tally tally = new Tally();
        Crowd<WalkMessage, Seek, WalkEvent> crowd = new Crowd<>(
                seeds,
                peers,
                Links.UNIT,
                p -> new WalkMachine(
                        config, p, biased ? new Biased(p, drawn, holders) : new Plain(p, holders), drawn.neighbours(p)),
                tally);
        Zipf asked = new Zipf(objects, popularity);
        SplittableRandom random = new SplittableRandom(questions);
        for (int i = 0; i < searches; i++) {
            int source = random.nextInt(peers);
            int object = asked.draw(random);
            crowd.command(source, new Seek(random.nextLong(), object));
            crowd.run(TICKS_MAX);
        }
        return tally;
    }

    private record Plain(int peer, BitSet[] holders) implements Surroundings {
        @Override
        public int holder(long key) {
            return holders[(int) key].get(peer) ? peer : NOBODY;
        }
    }

    /** A peer that indexes its neighbours' objects and prefers the neighbour with the highest degree. */
    private record Biased(int peer, Graph graph, BitSet[] holders) implements Surroundings {
        @Override
        public int holder(long key) {
            BitSet having = holders[(int) key];
            if (having.get(peer)) {
                return peer;
            }
            for (int i = 0; i < graph.degree(peer); i++) {
                if (having.get(graph.neighbour(peer, i))) {
                    return graph.neighbour(peer, i);
                }
            }
            return NOBODY;
        }

        @Override
        public int capacity(int neighbour) {
            return graph.degree(neighbour);
        }

        @Override
        public boolean biased() {
            return true;
        }
    }

    private static final class Tally implements CrowdWatch<WalkMessage, WalkEvent> {
        private long messages;
        private long checks;
        private long found;
        private long steps;
        private long visits;

        @Override
        public void sent(int from, int to, WalkMessage message) {
            messages++;
            if (message instanceof WalkMessage.Check || message instanceof WalkMessage.Checked) {
                checks++;
            }
        }

        @Override
        public void event(int peer, int tick, WalkEvent event) {
            switch (event) {
                case WalkEvent.Found e -> {
                    found++;
                    steps += e.steps();
                }
                case WalkEvent.Asked e -> visits++;
                case WalkEvent.GaveUp e -> {}
            }
        }

        void put(Outcome outcome, String name, int searches) {
            outcome.with(name + "Success", (double) found / searches)
                    .with(name + "Messages", (double) messages / searches)
                    .with(name + "Steps", found == 0 ? Double.NaN : (double) steps / found)
                    .with(name + "Visits", (double) visits / searches);
        }
    }
}
