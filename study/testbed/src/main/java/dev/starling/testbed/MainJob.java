package dev.starling.testbed;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.trace.TraceStore;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The testbed's main job: N peers that are linked in a topology ping each other, and all must receive what one
 * publishes. The same code runs on real sockets and in the simulator, and commands can change the network while it
 * runs.
 */
public sealed interface MainJob extends AutoCloseable permits AbstractJob {
    /** The transport between the peers. */
    enum Transport {
        /** The Stream Relay Protocol, with two bootstrap nodes. */
        UDP,
        /** libp2p over TCP, with one stream per message. */
        TCP,
        /** libp2p over WebSocket. */
        WS,
        /** libp2p over QUIC. */
        QUIC;

        /**
         * Parses {@code udp}, {@code tcp}, {@code ws} or {@code quic}. The protocol names {@code srp} and {@code libp2p}
         * stand for the first two.
         *
         * @throws IllegalArgumentException for anything else
         */
        public static Transport parse(String text) {
            return switch (text) {
                case "udp", "srp" -> UDP;
                case "tcp", "libp2p" -> TCP;
                case "ws" -> WS;
                case "quic" -> QUIC;
                default ->
                    throw new IllegalArgumentException(
                            "not a transport: \"" + text + "\"; expected srp (or udp), libp2p (or tcp), ws or quic");
            };
        }

        /** Returns the part of a listen multiaddr that follows the host, with port 0. */
        String listenSuffix() {
            return switch (this) {
                case UDP, TCP -> "/tcp/0";
                case WS -> "/tcp/0/ws";
                case QUIC -> "/udp/0/quic-v1";
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The settings of a job.
     *
     * @param peers the number of peers, at least 2
     * @param listenHost the address to bind, which is 127.0.0.1 for real peers
     * @param seed the seed for the topology and the choice of partners
     * @param banks whether peers continuously transfer tokens, which gives snapshots a state to record
     * @param patience the timeout of each step; on real sockets, it restarts with any progress and excludes the time
     *     that the peers wait for an overloaded machine
     */
    record Settings(
            Transport transport,
            int peers,
            Topology topology,
            String listenHost,
            long seed,
            Duration patience,
            boolean banks) {
        /** Creates settings with banks. */
        public Settings(
                Transport transport, int peers, Topology topology, String listenHost, long seed, Duration patience) {
            this(transport, peers, topology, listenHost, seed, patience, true);
        }

        /** Returns a copy without banks, and therefore without snapshots or their traffic. */
        public Settings withoutBanks() {
            return new Settings(transport, peers, topology, listenHost, seed, patience, false);
        }

        /** Checks the bounds. */
        public Settings {
            if (peers < 2) {
                throw new IllegalArgumentException("a testbed needs at least 2 peers, not " + peers);
            }
        }

        /** Returns the default settings, with a full mesh on loopback. */
        public static Settings of(Transport transport, int peers) {
            return new Settings(transport, peers, Topology.EVERYBODY, "127.0.0.1", 1, Duration.ofSeconds(15));
        }
    }

    /** Creates a job in a world that the caller closes. */
    static MainJob of(World world, Settings settings, Progress progress) {
        return of(world, settings, progress, JobTraces.of(world, settings.seed(), 1, List.of()), Watch.NONE);
    }

    /** Creates a job with an observer of the events among the peers. */
    static MainJob of(World world, Settings settings, Progress progress, Watch watch) {
        return of(world, settings, progress, JobTraces.of(world, settings.seed(), 1, List.of()), watch);
    }

    /**
     * Creates a job that records into the given traces.
     *
     * @param watch the observer of the events among the peers
     */
    static MainJob of(World world, Settings settings, Progress progress, JobTraces traces, Watch watch) {
        return switch (settings.transport()) {
            case UDP -> new SrpJob(world, settings, progress, traces, watch);
            case TCP, WS, QUIC -> new StreamJob(world, settings, progress, traces, watch);
        };
    }

    /** Returns the traces of all peers. */
    TraceStore traces();

    /** Returns a simulated world with latencies of 20 to 120 ms and no loss. */
    static World simulatedWorld(long seed) {
        return SimulatedWorld.seeded(seed);
    }

    /** Starts and links all peers, and returns false on a timeout. */
    boolean start();

    /** The maximum number of pings in a round. In a larger network, the senders are spread evenly. */
    int ROUND_MAX = 1000;

    /** Pings from peer 0 to a random other one, then from each peer, up to {@link #ROUND_MAX} of them, to the next. */
    void pingAround();

    /**
     * Sends one ping.
     *
     * @return the RTT, or empty if no response arrived within 5 s
     * @throws IllegalArgumentException if there is no such peer
     */
    Optional<Duration> ping(int from, int to);

    /** Publishes from a peer, and returns the number of other peers that received the message before the timeout. */
    int publish(int from, String text);

    /**
     * The result of a publication.
     *
     * @param of the number of recipients at the time of publication, minus those killed before they received it
     */
    record Delivery(int received, int of) {}

    /** Publishes like {@link #publish}, and also returns the number of recipients. */
    Delivery deliver(int from, String text);

    /** Returns the record of who has received which message. */
    Deliveries deliveries();

    /**
     * Takes a distributed snapshot of all peers that the initiator reaches, while they keep running. Returns empty if
     * snapshots are unavailable.
     *
     * @throws IllegalArgumentException if there is no such peer
     */
    Optional<SnapshotResult> snapshot(int initiator);

    /** Returns the reason why {@link #snapshot} is unavailable, or empty if it is available. */
    default Optional<String> whyNoSnapshot() {
        return Optional.empty();
    }

    /** Stops a peer abruptly. */
    void kill(int number);

    /** Starts one more peer, linked to up to seven random others; returns its number. */
    int add();

    /**
     * Blocks all traffic between two peers until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such peer, as do {@link #heal} and {@link #partition}
     */
    void cut(int one, int other);

    /** Undoes a {@link #cut}. Stream transports reconnect immediately. */
    void heal(int one, int other);

    /**
     * Partitions the network so that only peers in the same list reach each other. The unlisted peers and the bootstrap
     * nodes form one more part.
     */
    void partition(List<List<Integer>> parts);

    /** The timeout of {@link #mend}, during which other commands have to wait. */
    Duration MEND_PATIENCE = Duration.ofSeconds(3);

    /** Ends all cuts and partitions, and restores the links of the topology. */
    void healAll();

    /**
     * Restores the links of the topology that were lost without a cut, for example after the machine was suspended.
     *
     * @return the number of links that are still missing
     */
    default int mend() {
        return 0;
    }

    /** Relinks the running peers in this topology, in the order of their numbers. */
    void shape(Topology topology);

    /** Returns the active cuts, sorted, in the forms {@code cut A B} and {@code partition …}. */
    List<String> cuts();

    /**
     * The status of a job at one moment.
     *
     * @param rows a row for each peer
     * @param links the links among the peers, sorted
     * @param summary the totals since the start
     */
    record Picture(List<Row> rows, List<Topology.Edge> links, Summary summary) {}

    /** Returns the complete status. It queries each peer once, which is slow with ten thousand peers. */
    Picture picture();

    /** Returns the current links, sorted. */
    default List<Topology.Edge> links() {
        return picture().links();
    }

    /** Returns those links of the latest {@link #picture} that pass through a third peer, sorted. This method is thread-safe. */
    default List<Topology.Edge> proxiedLinks() {
        return List.of();
    }

    /** Returns the numbers of the running peers. */
    List<Integer> numbers();

    /**
     * A peer's row in the status table.
     *
     * @param natType the detected NAT type, or {@code -} if the protocol does not detect it
     * @param links the number of links to other peers of the job
     * @param cached the number of packets that it caches for others
     */
    record Row(int number, String id, String address, String natType, int links, int received, int cached) {}

    /** Returns a row for each peer. */
    default List<Row> table() {
        return picture().rows();
    }

    /** Returns one peer's row. */
    Row row(int number);

    /** Returns one peer's counters by name. */
    SortedMap<String, Long> counters(int number);

    /**
     * The totals of a job so far.
     *
     * @param links the number of links between peers, each counted once
     * @param rttMsP50 the median RTT, or NaN if no ping was answered
     * @param delivered the number of deliveries of all published messages
     * @param snapshot the last snapshot, if any
     * @param ok whether all uncut links are up and everything was delivered
     * @param linksMissing the number of links of the topology that are down although they are not cut
     */
    record Summary(
            String world,
            String transport,
            int peers,
            int links,
            int pingsSent,
            int pingsAnswered,
            double rttMsP50,
            int published,
            int delivered,
            Optional<SnapshotResult> snapshot,
            TraceStore.Statistics traces,
            boolean ok,
            int linksMissing) {

        /** Creates a summary without missing links. */
        public Summary(
                String world,
                String transport,
                int peers,
                int links,
                int pingsSent,
                int pingsAnswered,
                double rttMsP50,
                int published,
                int delivered,
                Optional<SnapshotResult> snapshot,
                TraceStore.Statistics traces,
                boolean ok) {
            this(
                    world,
                    transport,
                    peers,
                    links,
                    pingsSent,
                    pingsAnswered,
                    rttMsP50,
                    published,
                    delivered,
                    snapshot,
                    traces,
                    ok,
                    0);
        }
    }

    /** Returns the totals since the start. */
    default Summary summary() {
        return picture().summary();
    }

    /** Returns the human-readable reasons why a summary that was just taken is not ok, or an empty list if it is. */
    List<String> problems(Summary summary);

    @Override
    void close();
}
