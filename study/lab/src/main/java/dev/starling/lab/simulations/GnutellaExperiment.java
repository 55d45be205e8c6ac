package dev.starling.lab.simulations;

import dev.starling.filesharing.gnutella.GnutellaCommand;
import dev.starling.filesharing.gnutella.GnutellaConfig;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaEvent;
import dev.starling.filesharing.gnutella.GnutellaMachine;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.GraphKind;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.search.GnutellaStats;
import dev.starling.lab.search.SharedFiles;
import dev.starling.lab.search.UltrapeerTopology;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures a Gnutella network in which searches and pings are spread evenly over a period. Byte counts use the real
 * wire format, without TCP overhead. The outcome contains:
 *
 * <ul>
 *   <li>{@code messages} and {@code bytes}, and per type {@code pingMessages}, {@code pingBytes} and so on; for 0.6
 *       they exclude the initial query routing tables and handshakes, which are {@code tableBytes} and
 *       {@code handshakeBytes};
 *   <li>{@code pingPongShare}, {@code pingPongMessageShare}: the fraction of bytes and of messages used by pings and
 *       pongs;
 *   <li>{@code success}: the fraction of queries with a hit; {@code hits}: the hits per query;
 *   <li>{@code reach}: the number of other peers that a query reached; {@code reachShare}: the same as a fraction;
 *   <li>{@code firstHops}: the hop count of the nearest hit; {@code lastHop}: the highest hop count of any query;
 *   <li>{@code found}: the pongs per ping (0.4);
 *   <li>{@code topAnswers}, {@code topFiles}: the fraction of answers and of files that belongs to the top one per cent
 *       of the sharing peers;
 *   <li>for 0.6 only: {@code ultrapeers}, handshake {@code refusals}, and {@code pingPongRate}, the ping and pong bytes
 *       per second in each direction of an ultrapeer link.
 * </ul>
 *
 * <p>A message takes 1 ms, and a free rider relays but shares nothing. The dynamic querying and the flow control of 0.6 are not simulated.
 */
public final class GnutellaExperiment extends Simulation implements Experiment {
    private static final About ABOUT = new About(
            "Measure searches in Gnutella 0.4, or in 0.6 with ultrapeers.",
            """
            Prints the messages and bytes by type, the fraction of successful searches, and the peers that a search reaches.
            """,
            List.of("--version 0.4 --peers 10000 --queries 50 --pings 50", "--version 0.6 --peers 5000 --json"),
            """
            bytes = Bytes sent
            firstHops = Hops to the nearest result
            found = Pongs per ping
            handshakeBytes = Handshake bytes
            hitBytes = Query hit bytes
            hitMessages = Query hits
            hits = Results per search
            lastHop = Hops to the farthest peer
            messages = Messages sent
            pingBytes = Ping bytes
            pingMessages = Pings
            pingPongMessageShare = Pings and pongs: share of messages
            pingPongRate = Pings and pongs: bytes/s per link
            pingPongShare = Pings and pongs: share of bytes
            pongBytes = Pong bytes
            pongMessages = Pongs
            pushBytes = Push request bytes
            pushMessages = Push requests
            queryBytes = Query bytes
            queryMessages = Queries
            reach = Peers reached per search
            reachShare = Share of live peers reached
            refusals = Refused handshakes
            success = Share of successful searches
            tableBytes = Query routing table bytes
            topAnswers = Top 1 % of sharers: share of results
            topFiles = Top 1 % of sharers: share of files
            ultrapeers = Ultrapeers
            """);

    private static final int TICKS_A_SECOND = 1000;
    private static final int SETTLE_TICKS = 10_000;

    private enum Version {
        FLAT,
        ULTRAPEERS;

        @Override
        public String toString() {
            return this == FLAT ? "0.4" : "0.6";
        }
    }

    private final int peers = parameters.peers(1000, 2, 1 << 24);
    private final Version version = parameters
            .choice("--gnutella", Version.FLAT)
            .help("Gnutella version: 0.4 (all peers are equal) or 0.6 (ultrapeers forward searches for their"
                    + " leaves). Also accepted as --version.");
    private final int queries = parameters.integer("--queries", 100).atLeast(0).help("Number of searches per run.");
    private final int floodedPings = parameters
            .integer("--pings", 100)
            .only(Version.FLAT)
            .atLeast(0)
            .help("Number of pings per run, which are flooded to discover peers.");
    private final int seconds = parameters
            .integer("--seconds", 60)
            .between(1, 36_000)
            .help("Simulated seconds over which the searches and pings are spread.");
    private final int ttl = parameters
            .integer("--ttl", 7)
            .defaultWith(4, Version.ULTRAPEERS)
            .between(1, GnutellaConfig.SERVENT.hopsMax())
            .help("Maximum number of hops of a message.");
    private final GraphKind graph = parameters
            .of("--graph", GraphKind.SYNTAX, "random:3.4")
            .only(Version.FLAT)
            .help(GraphKind.HELP);
    private final int degree = parameters
            .integer("--degree", 15)
            .only(Version.ULTRAPEERS)
            .atLeast(2)
            .help("Number of links from each ultrapeer to other ultrapeers.");
    private final int leavesMax = parameters
            .integer("--leaves", 30)
            .only(Version.ULTRAPEERS)
            .atLeast(1)
            .help("Maximum number of leaves (peers that forward nothing) per ultrapeer.");
    private final double fit = parameters
            .share("--fit", 0.2)
            .only(Version.ULTRAPEERS)
            .above(0)
            .help("Fraction of the peers that can become ultrapeers.");
    private final double dead = parameters.dead();
    private final FileCatalog catalog = new FileCatalog(parameters);

    public GnutellaExperiment(Parameters parameters) {
        super(parameters, ABOUT);
        require(requests() > 0, "there is nothing to measure without searches and pings; raise --queries");
    }

    /** Returns the number of searches and pings to start. Ultrapeers and their leaves ping by themselves. */
    private int requests() {
        return version == Version.FLAT ? queries + floodedPings : queries;
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        SplittableRandom files = seeds.roles().split();
        SharedFiles shared = catalog.draw(files, peers);
        GnutellaStats tally = new GnutellaStats(peers);
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        UltrapeerTopology arrivals = version == Version.ULTRAPEERS
                ? new UltrapeerTopology(seeds.topology(), peers, fit, degree, leavesMax)
                : null;
        Crowd<GnutellaMessage, GnutellaCommand, GnutellaEvent> crowd =
                arrivals == null ? servents(seeds, shared, tally) : tiers(seeds, shared, tally, arrivals);
        cast.killIn(crowd);
        tally.begin();
        ask(crowd, cast, shared, files.split(), tally);
        Outcome outcome = new Outcome(seed);
        tally.measure(outcome::with, cast.living(), shared);
        return outcome.with("ultrapeers", arrivals == null ? Double.NaN : arrivals.ultrapeers())
                .with("handshakeBytes", arrivals == null ? Double.NaN : (double) arrivals.bytes())
                .with(
                        "pingPongRate",
                        arrivals == null
                                ? Double.NaN
                                : (outcome.number("pingBytes") + outcome.number("pongBytes"))
                                        / (2.0 * arrivals.ultrapeerLinks() * seconds))
                .with("refusals", arrivals == null ? Double.NaN : arrivals.refusals());
    }

    private static Guid servent(int peer) {
        return new Guid(0x5741524c494e4700L + peer, ~(long) peer);
    }

    private Crowd<GnutellaMessage, GnutellaCommand, GnutellaEvent> servents(
            RunSeeds seeds, SharedFiles shared, GnutellaStats tally) {
        Graph drawn = graph.draw(peers, seeds.topology());
        GnutellaConfig config = GnutellaConfig.SERVENT.ttl(ttl).neighboursMax(peers);
        return new Crowd<>(
                seeds,
                peers,
                Links.UNIT,
                p -> new GnutellaMachine(
                        config, servent(p), UltrapeerTopology.address(p), shared.library(p), drawn.neighbours(p)),
                tally);
    }

    private Crowd<GnutellaMessage, GnutellaCommand, GnutellaEvent> tiers(
            RunSeeds seeds, SharedFiles shared, GnutellaStats tally, UltrapeerTopology arrivals) {
        Crowd<GnutellaMessage, GnutellaCommand, GnutellaEvent> crowd = new Crowd<>(
                seeds,
                peers,
                Links.UNIT,
                p -> new GnutellaMachine(
                        (arrivals.role(p) == Role.LEAF ? GnutellaConfig.LEAF : GnutellaConfig.ULTRAPEER)
                                .ttl(ttl)
                                .neighboursMax(degree + leavesMax + 1),
                        servent(p),
                        UltrapeerTopology.address(p),
                        shared.library(p)),
                tally);
        for (int peer = 0; peer < peers; peer++) {
            for (int other : arrivals.links(peer)) {
                crowd.command(peer, new GnutellaCommand.Meet(other, arrivals.role(other)));
            }
        }
        crowd.runTo(SETTLE_TICKS);
        return crowd;
    }

    private void ask(
            Crowd<GnutellaMessage, GnutellaCommand, GnutellaEvent> crowd,
            PeerRoles cast,
            SharedFiles shared,
            SplittableRandom random,
            GnutellaStats tally) {
        int begin = version == Version.ULTRAPEERS ? SETTLE_TICKS : 0;
        long ticks = Duration.ofSeconds(seconds).toSeconds() * TICKS_A_SECOND;
        int all = requests();
        for (int i = 0; i < all; i++) {
            crowd.runTo((int) (begin + ticks * i / all));
            int source = cast.source();
            Guid guid = Guid.random(random);
            // Interleave queries and pings evenly.
            if ((long) (i + 1) * queries / all > (long) i * queries / all) {
                tally.recordSearch(guid);
                crowd.command(source, new GnutellaCommand.Search(guid, shared.query(random)));
            } else {
                tally.recordPing();
                crowd.command(source, new GnutellaCommand.Discover(guid, ttl));
            }
        }
        crowd.run((int) (begin + ticks));
    }
}
