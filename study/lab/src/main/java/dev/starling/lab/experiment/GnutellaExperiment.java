package dev.starling.lab.experiment;

import dev.starling.filesharing.gnutella.GnutellaCommand;
import dev.starling.filesharing.gnutella.GnutellaConfig;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.GnutellaEvent;
import dev.starling.filesharing.gnutella.GnutellaMachine;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import dev.starling.filesharing.gnutella.Guid;
import dev.starling.lab.OptionRange;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Graph;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.search.GnutellaStats;
import dev.starling.lab.search.SharedFiles;
import dev.starling.lab.search.UltrapeerTopology;
import java.time.Duration;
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
public record GnutellaExperiment(
        boolean modern,
        GraphKind graph,
        int peers,
        int ttl,
        int queries,
        int pings,
        int seconds,
        double dead,
        Sharing sharing,
        Tier tier)
        implements Experiment {
    private static final int TICKS_A_SECOND = 1000;
    private static final int SETTLE_TICKS = 10_000;

    /** The file distribution, as parameters of {@link SharedFiles}. */
    public record Sharing(int items, double popularity, double freeRiders, double filesMean, double skew) {
        /** Two thirds of the peers share nothing, and one per cent of the others hold 37 % of the files. */
        public static final Sharing DEFAULT = new Sharing(10_000, 0.8, 0.66, 30, 0.78);

        /** Returns a copy with this fraction of free riders. */
        public Sharing freeRiders(double share) {
            return new Sharing(items, popularity, share, filesMean, skew);
        }
    }

    /** The ultrapeer topology of Gnutella 0.6, as parameters of {@link UltrapeerTopology}. */
    public record Tier(double fit, int degree, int leavesMax) {
        /** Fifteen ultrapeer neighbours and thirty leaves per ultrapeer. */
        public static final Tier DEFAULT = new Tier(0.2, 15, 30);
    }

    public GnutellaExperiment {
        OptionRange.between("--peers", peers, 2, 1 << 24);
        OptionRange.atLeast("--queries", queries, 0);
        OptionRange.atLeast("--pings", pings, 0);
        OptionRange.atLeast("the sum of --queries and --pings", queries + pings, 1);
        OptionRange.between("--seconds", seconds, 1, 36_000);
        OptionRange.between("--ttl", ttl, 1, GnutellaConfig.SERVENT.hopsMax());
    }

    /** Creates a Gnutella 0.4 experiment with {@code count} queries and as many pings. */
    public static GnutellaExperiment servents(GraphKind graph, int peers, int count) {
        return new GnutellaExperiment(false, graph, peers, 7, count, count, 60, 0, Sharing.DEFAULT, Tier.DEFAULT);
    }

    /** Returns a copy with these numbers of queries, pings and seconds. */
    public GnutellaExperiment asking(int itsQueries, int itsPings, int itsSeconds) {
        return new GnutellaExperiment(modern, graph, peers, ttl, itsQueries, itsPings, itsSeconds, dead, sharing, tier);
    }

    /** Returns a copy that uses Gnutella 0.6 with a TTL of 4. */
    public GnutellaExperiment tiers(Tier itsTier) {
        return new GnutellaExperiment(true, graph, peers, 4, queries, pings, seconds, dead, sharing, itsTier);
    }

    /** Returns a copy with this file distribution. */
    public GnutellaExperiment sharing(Sharing other) {
        return new GnutellaExperiment(modern, graph, peers, ttl, queries, pings, seconds, dead, other, tier);
    }

    /** Returns a copy with this TTL. */
    public GnutellaExperiment ttl(int links) {
        return new GnutellaExperiment(modern, graph, peers, links, queries, pings, seconds, dead, sharing, tier);
    }

    @Override
    public Outcome run(long seed) {
        RunSeeds seeds = new RunSeeds(seed);
        SplittableRandom files = seeds.roles().split();
        SharedFiles shared = new SharedFiles(
                files,
                peers,
                sharing.items(),
                sharing.popularity(),
                sharing.freeRiders(),
                sharing.filesMean(),
                sharing.skew());
        GnutellaStats tally = new GnutellaStats(peers);
        PeerRoles cast = new PeerRoles(seeds, peers, dead);
        UltrapeerTopology arrivals = modern
                ? new UltrapeerTopology(seeds.topology(), peers, tier.fit(), tier.degree(), tier.leavesMax())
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
                                .neighboursMax(tier.degree() + tier.leavesMax() + 1),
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
        int begin = modern ? SETTLE_TICKS : 0;
        long ticks = Duration.ofSeconds(seconds).toSeconds() * TICKS_A_SECOND;
        int all = queries + pings;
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
