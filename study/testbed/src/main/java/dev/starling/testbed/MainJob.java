package dev.starling.testbed;

import dev.starling.peer.World;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Watch;
import dev.starling.testbed.trace.TraceStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The testbed's main job: N peers that are linked in a topology ping each other, and all must receive what one
 * publishes. The same code runs on real sockets and in the simulator, and commands can change the network while it
 * runs.
 */
public abstract sealed class MainJob implements AutoCloseable permits SrpJob, StreamJob {
    /** The transport between the peers. */
    public enum Transport {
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
    public record Settings(
            Transport transport,
            int peers,
            Topology topology,
            String listenHost,
            long seed,
            Duration patience,
            boolean banks) {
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
    }

    /** The maximum number of pings in a round. In a larger network, the senders are spread evenly. */
    static final int ROUND_MAX = 1000;

    /** The timeout of {@link #mend}, during which other commands have to wait. */
    static final Duration MEND_PATIENCE = Duration.ofSeconds(3);

    static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
    /** The interval at which a job checks a condition that it waits for. */
    static final Duration STEP = Duration.ofMillis(50);

    final World world;
    final JobClock clock;
    final Settings settings;
    final Progress progress;
    final SplittableRandom random;
    final JobNetwork net;
    final JobTraces traces;
    final JobStats counts;
    private final Deliveries deliveries = new Deliveries();
    final LinkPlan plan = new LinkPlan();
    volatile boolean snapshots;
    final AtomicInteger nextNumber = new AtomicInteger();
    private final int channelsMax;

    MainJob(World world, Settings settings, Progress progress, JobTraces traces, Watch watch, int channelsMax) {
        this.world = world;
        this.settings = settings;
        this.progress = progress;
        this.traces = traces;
        this.channelsMax = channelsMax;
        clock = new JobClock(world);
        counts = new JobStats(traces, clock, deliveries);
        net = new JobNetwork(world, watch, deliveries);
        random = new SplittableRandom(settings.seed());
    }

    /** Creates a job in a world that the caller closes, with an observer of the events among the peers. */
    public static MainJob of(World world, Settings settings, Progress progress, Watch watch) {
        return of(world, settings, progress, JobTraces.of(world, settings.seed(), 1, List.of()), watch);
    }

    /**
     * Creates a job that records into the given traces.
     *
     * @param watch the observer of the events among the peers
     */
    public static MainJob of(World world, Settings settings, Progress progress, JobTraces traces, Watch watch) {
        return switch (settings.transport()) {
            case UDP -> new SrpJob(world, settings, progress, traces, watch);
            case TCP, WS, QUIC -> new StreamJob(world, settings, progress, traces, watch);
        };
    }

    /** Returns the traces of all peers. */
    public TraceStore traces() {
        return traces.store();
    }

    /** Starts and links all peers, and returns false on a timeout. */
    public abstract boolean start();

    /** Pings from peer 0 to a random other one, then from each peer, up to {@link #ROUND_MAX} of them, to the next. */
    public void pingAround() {
        List<Integer> numbers = numbers();
        int first = numbers.getFirst();
        ping(first, numbers.get(1 + draw(numbers.size() - 1)));
        int pings = Math.min(ROUND_MAX, numbers.size());
        AtomicInteger done = new AtomicInteger();
        new ParallelRunner(world).run(pings, PING_TIMEOUT, i -> {
            int from = (int) ((long) i * numbers.size() / pings);
            ping(numbers.get(from), numbers.get((from + 1) % numbers.size()));
            progress.at("pinging", done.incrementAndGet(), pings);
        });
    }

    /**
     * Sends one ping.
     *
     * @return the RTT, or empty if no response arrived within 5 s
     * @throws IllegalArgumentException if there is no such peer
     */
    public abstract Optional<Duration> ping(int from, int to);

    /** Publishes from a peer, and returns the number of other peers that received the message before the timeout. */
    public int publish(int from, String text) {
        return deliver(from, text).received();
    }

    /**
     * The result of a publication.
     *
     * @param of the number of recipients at the time of publication, minus those killed before they received it
     */
    public record Delivery(int received, int of) {}

    /** Publishes like {@link #publish}, and also returns the number of recipients. */
    public abstract Delivery deliver(int from, String text);

    /** Returns the record of who has received which message. */
    public Deliveries deliveries() {
        return deliveries;
    }

    /**
     * Takes a distributed snapshot of all peers that the initiator reaches, while they keep running. Returns empty if
     * snapshots are unavailable.
     *
     * @throws IllegalArgumentException if there is no such peer
     */
    public Optional<SnapshotResult> snapshot(int initiator) {
        BankPeer bank = member(initiator).bank;
        if (!snapshots) {
            return Optional.empty();
        }
        return counts.snapshot(members().size(), () -> {
            clock.afterOverload(this::restoreLinks);
            return clock.await(bank.take(), settings.patience()).map(report -> SnapshotResult.of(report, banks()));
        });
    }

    /** Returns the reason why {@link #snapshot} is unavailable, or empty if it is available. */
    public Optional<String> whyNoSnapshot() {
        return snapshots ? Optional.empty() : Optional.of(JobErrors.noSnapshot(settings, channelsMax));
    }

    /** Stops a peer abruptly. */
    public void kill(int number) {
        JobMember member = member(number);
        members().remove(number);
        plan.left(number);
        deliveries.left(number);
        member.close();
        net.left(number);
    }

    /** Starts one more peer, linked to up to seven random others; returns its number. */
    public abstract int add();

    /**
     * Blocks all traffic between two peers until {@link #heal}.
     *
     * @throws IllegalArgumentException if there is no such peer, as do {@link #heal} and {@link #partition}
     */
    public void cut(int one, int other) {
        member(one);
        member(other);
        net.cuts().cut(one, other);
        sever(one, other);
    }

    /** Undoes a {@link #cut}. Stream transports reconnect immediately. */
    public void heal(int one, int other) {
        member(one);
        member(other);
        net.cuts().heal(one, other);
        if (plan.wants(Edge.of(one, other))) {
            relink(one, other);
        }
    }

    /**
     * Partitions the network so that only peers in the same list reach each other. The unlisted peers and the bootstrap
     * nodes form one more part.
     */
    public void partition(List<List<Integer>> parts) {
        parts.forEach(part -> part.forEach(this::member));
        net.cuts().partition(parts);
        for (Edge edge : picture().links()) {
            if (!net.cuts().passes(edge.low(), edge.high())) {
                sever(edge.low(), edge.high());
            }
        }
    }

    /** Ends all cuts and partitions, and restores the links of the topology. */
    public abstract void healAll();

    /**
     * Restores the links of the topology that were lost without a cut, for example after the machine was suspended.
     *
     * @return the number of links that are still missing
     */
    public abstract int mend();

    /** Relinks the running peers in this topology, in the order of their numbers. */
    public abstract void shape(Topology topology);

    /** Returns the active cuts, sorted, in the forms {@code cut A B} and {@code partition …}. */
    public List<String> cuts() {
        return net.cuts().describe();
    }

    /**
     * The status of a job at one moment.
     *
     * @param rows a row for each peer
     * @param links the links among the peers, sorted
     * @param summary the totals since the start
     */
    public record Picture(List<Row> rows, List<Edge> links, Summary summary) {}

    /** Returns the complete status. It queries each peer once, which is slow with ten thousand peers. */
    public abstract Picture picture();

    /** Returns the current links, sorted. */
    public List<Edge> links() {
        return picture().links();
    }

    /** Returns those links of the latest {@link #picture} that pass through a third peer, sorted. This method is thread-safe. */
    public List<Edge> proxiedLinks() {
        return List.of();
    }

    /** Returns the numbers of the running peers. */
    public List<Integer> numbers() {
        return List.copyOf(members().keySet());
    }

    /**
     * A peer's row in the status table.
     *
     * @param natType the detected NAT type, or {@code -} if the protocol does not detect it
     * @param links the number of links to other peers of the job
     * @param cached the number of packets that it caches for others
     */
    public record Row(int number, String id, String address, String natType, int links, int received, int cached) {}

    /** Returns a row for each peer. */
    public List<Row> table() {
        return picture().rows();
    }

    /** Returns one peer's row. */
    public abstract Row row(int number);

    /** Returns one peer's counters by name. */
    public SortedMap<String, Long> counters(int number) {
        return member(number).peer.status().counters();
    }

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
    public record Summary(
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
            int linksMissing) {}

    /** Returns the totals since the start. */
    public Summary summary() {
        return picture().summary();
    }

    /** Returns the human-readable reasons why a summary that was just taken is not ok, or an empty list if it is. */
    public List<String> problems(Summary summary) {
        return counts.problems(summary);
    }

    @Override
    public abstract void close();

    /** Returns the running peers by number. */
    abstract Map<Integer, ? extends JobMember> members();

    /** Establishes the planned links that are missing, and reopens their bank channels. */
    abstract void restoreLinks();

    /** Closes the connections or channels between two peers whose link has just been cut. */
    abstract void sever(int one, int other);

    /** Establishes the link between two peers whose cut has just been healed. */
    abstract void relink(int one, int other);

    /** Returns the planned links that are down although they are not cut. */
    List<Edge> missingLinks() {
        return plan.missing(links(), net.cuts());
    }

    /** Returns the planned links that are not cut. */
    List<Edge> uncutLinks() {
        return plan.missing(List.of(), net.cuts());
    }

    /** Chooses the neighbours of a peer that joins a running job. */
    List<Integer> randomNeighbours() {
        List<Integer> numbers = new ArrayList<>(members().keySet());
        List<Integer> neighbours = new ArrayList<>();
        while (!numbers.isEmpty() && neighbours.size() < 7) {
            neighbours.add(numbers.remove(/* index */ draw(numbers.size())));
        }
        return neighbours;
    }

    Set<Edge> wanted(Topology topology) {
        List<Integer> numbers = numbers();
        TreeSet<Edge> wanted = new TreeSet<>();
        for (Edge edge : edges(topology, numbers.size())) {
            wanted.add(Edge.of(numbers.get(edge.low()), numbers.get(edge.high())));
        }
        return wanted;
    }

    /** Draws a random number. It is synchronized because commands can run concurrently. */
    synchronized int draw(int bound) {
        return random.nextInt(bound);
    }

    synchronized List<Edge> edges(Topology topology, int peers) {
        return topology.edges(peers, random);
    }

    JobMember member(int number) {
        JobMember member = members().get(number);
        if (member == null) {
            throw JobErrors.noPeer(number, members().keySet());
        }
        return member;
    }

    /** Waits until all running recipients have received an item, or no further one has within the timeout. */
    Delivery awaitDelivery(String item) {
        JobClock.Deadline deadline = clock.deadline(settings.patience());
        while (true) {
            Deliveries.Spread now = deliveries.spread(item).orElseThrow();
            progress.at("delivering", now.received(), now.of());
            deadline.progress(now.received());
            if (now.received() == now.of() || deadline.hasPassed()) {
                return new Delivery(now.received(), now.of());
            }
            world.sleep(STEP);
        }
    }

    List<BankPeer> banks() {
        return members().values().stream().map(member -> member.bank).toList();
    }
}
