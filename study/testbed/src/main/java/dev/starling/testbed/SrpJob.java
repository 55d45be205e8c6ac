package dev.starling.testbed;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.groups.SrpObserver;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.Publication;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The main job over the Stream Relay Protocol. The peers join through two bootstrap nodes and publish to one group.
 *
 * <p>The job links two peers by telling each the other's public endpoint. Both then send pings, which traverses cone
 * NATs. A symmetric NAT requires an introduction by a third peer, so behind NATs a random topology is left to the
 * protocol, whose introductions are random too.
 */
public final class SrpJob extends MainJob {
    private static final int SEEDS = 2;

    /** Ten thousand simulated peers that start together compute for a fraction of a second in this time. */
    private static final Duration SHORT_STEP = Duration.ofMillis(1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    /** The time that covers a peer's first five JOINs and the NAT traversals that they start. */
    private static final Duration INTRODUCTIONS = Duration.ofSeconds(10);

    /** One peer of the job. */
    final class Member extends JobMember {
        final PeerGroup cluster;
        final Pinger pinger;
        final DatagramBankChannels channels;
        /** The endpoint at which others reach the peer. Behind a NAT, it is known only after NAT detection. */
        volatile Endpoint publicEndpoint;

        Member(int number, Peer peer, PeerGroup cluster, Pinger pinger) {
            super(SrpJob.this, number, peer, /* ordered= */ false);
            this.cluster = cluster;
            this.pinger = pinger;
            channels =
                    DatagramBankChannels.of(bank, cluster, (to, kind, bytes) -> net.bankSends(number, to, kind, bytes));
            publicEndpoint = peer.srpEndpoint();
        }

        /** Publishes in the group. Only a peer that does so gets an observer, which keeps large networks small. */
        Publication publish(String text) {
            List<SrpObserver> observers = InternalPeer.of(peer).observers().ofFeature(SrpObserver.class);
            synchronized (this) {
                if (observers.stream().noneMatch(PublicationObserver.class::isInstance)) {
                    observers.add(new PublicationObserver(net, number));
                }
            }
            return cluster.publish(text);
        }

        /** Opens both ends of the bank channels to a linked peer. */
        void open(Member other) {
            if (snapshots) {
                long epoch = openings.incrementAndGet();
                channels.open(other.peer.srpId(), other.bank.name(), epoch);
                other.channels.open(peer.srpId(), bank.name(), epoch);
            }
        }

        @Override
        void close() {
            bank.close();
            pinger.close();
            try {
                peer.close();
            } catch (PeerException lost) {
                // The checkers report the messages that a departing peer has not delivered.
                if (lost.code() != PeerException.Code.UNREACHABLE) {
                    throw lost;
                }
            }
        }

        void closeChannels(Member other) {
            channels.end(other.bank.name());
            other.channels.end(bank.name());
        }

        /** Closes the bank channels and recovers the transfers that were in flight. */
        void disconnect(Member other) {
            closeChannels(other);
            BankPeer.settle(bank, other.bank);
        }

        /**
         * Reopens the bank channels if either end has closed them, for example after a cut or a long stall of the
         * machine.
         */
        void reopen(Member other) {
            if (snapshots && (!channels.isOpen(other.bank.name()) || !other.channels.isOpen(bank.name()))) {
                disconnect(other);
                open(other);
            }
        }
    }

    /** Above this number of channels, banks are disabled, because each marker is signed and encrypted. */
    private static final int CHANNELS_MAX = 1000;

    private final Map<Integer, Member> members = new ConcurrentSkipListMap<>();
    private final List<Peer> seeds = new ArrayList<>();
    private final Set<Integer> killedSeeds = ConcurrentHashMap.newKeySet();
    private final AtomicLong openings = new AtomicLong();
    private final AtomicInteger probes = new AtomicInteger();
    private final boolean behindNats;
    /** Whether the protocol chooses the links, instead of the job. */
    private final boolean selfOrganizing;

    private volatile List<Edge> proxiedLinks = List.of();

    SrpJob(World world, Settings settings, Progress progress, JobTraces traces, Watch watch) {
        super(world, settings, progress, traces, watch, CHANNELS_MAX);
        behindNats = world instanceof SimulatedWorld simulated && simulated.assignsNats();
        selfOrganizing = behindNats && settings.topology().kind() == Topology.Kind.RANDOM;
    }

    @Override
    Map<Integer, Member> members() {
        return members;
    }

    @Override
    Member member(int number) {
        return (Member) super.member(number);
    }

    @Override
    public boolean start() {
        clock.start(this::probe);
        for (int i = 0; i < SEEDS; i++) {
            int number = i;
            Peer seed = world.peer(options -> {
                options.listen(settings.listenHost() + ":0")
                        .srpBootstrapNode(true)
                        .label("seed-" + number)
                        .tracing(traces.tracer());
                PeerSettings.of(options).tap(net.tap(-1 - number));
                seeds.forEach(each -> options.bootstrap(each.srpEndpoint().toString()));
            });
            seeds.add(seed);
            net.reachable(-1 - number, seed.srpEndpoint());
            net.joined(-1 - number, seed, seed.srpEndpoint().toString());
        }
        List<Edge> edges = selfOrganizing ? List.of() : settings.topology().edges(settings.peers(), random);
        plan.replaceWith(edges);
        Map<Integer, List<Integer>> lower = new HashMap<>();
        edges.forEach(edge ->
                lower.computeIfAbsent(edge.high(), high -> new ArrayList<>()).add(edge.low()));
        for (int i = 0; i < settings.peers(); i++) {
            add(lower.getOrDefault(i, List.of()));
            progress.at("starting", i + 1, settings.peers());
        }
        snapshots = settings.banks() && 2 * edges.size() <= CHANNELS_MAX;
        boolean ready = awaitReady();
        if (behindNats) {
            edges.forEach(edge -> introduce(member(edge.low()), member(edge.high())));
        }
        boolean started = selfOrganizing ? awaitIntroductions() && ready : ready && awaitLinks(edges);
        snapshots &= 2 * plan.all().size() <= CHANNELS_MAX;
        for (Edge edge : plan.all()) {
            member(edge.high()).open(member(edge.low()));
        }
        members.values().forEach(this::trade);
        return started;
    }

    /** Blocks until the event loop of the next peer in turn has run. */
    private void probe() {
        Member member = members.get(Math.floorMod(probes.getAndIncrement(), Math.max(1, nextNumber.get())));
        if (member != null) {
            member.peer.srpLink(member.peer.srpId());
        }
    }

    /** Starts transfers at about 40 per second in total. The rate is low because each is signed and encrypted. */
    private void trade(Member member) {
        if (snapshots) {
            member.bank.trade(Duration.ofMillis(25L * Math.max(8, settings.peers())));
        }
    }

    /** Starts one more peer, linked to these neighbours. */
    private Member add(List<Integer> neighbours) {
        int number = nextNumber.getAndIncrement();
        Peer peer = world.peer(options -> {
            options.listen(settings.listenHost() + ":0").label("peer-" + number).tracing(traces.tracer());
            options.srp(this::withDegree);
            PeerSettings.of(options).tap(net.tap(number));
            bootstrap(options, behindNats ? List.of() : neighbours);
        });
        PeerGroup cluster = peer.joinOpenGroup("testbed");
        Member member = new Member(number, peer, cluster, new Pinger(world, peer, cluster, Optional.of(traces)));
        cluster.subscribe(message -> {
            member.received.incrementAndGet();
            net.delivered(number, JobNetwork.item(message.packetId()));
        });
        members.put(number, member);
        net.reachable(number, peer.srpEndpoint());
        net.joined(number, peer, peer.srpEndpoint().toString());
        return member;
    }

    /** Sets the number of neighbours that a peer seeks. With 0, introductions add no links to the job's topology. */
    private SrpConfig withDegree(SrpConfig config) {
        int most = config.limits().peers();
        int sought = selfOrganizing ? Math.min(most, 2 * settings.topology().degree()) : 0;
        return config.limits(config.limits().degree(sought, most));
    }

    private void bootstrap(PeerOptions options, List<Integer> neighbours) {
        seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
        for (int neighbour : neighbours) {
            Member member = members.get(neighbour);
            if (member != null) {
                options.bootstrap(member.peer.srpEndpoint().toString());
            }
        }
    }

    private boolean awaitReady() {
        int ready = 0;
        for (Member member : members.values()) {
            int done = ready;
            if (awaitReady(member, () -> progress.at("finding NAT types", done, members.size()))) {
                progress.at("finding NAT types", ++ready, members.size());
            } else if (!behindNats) {
                // Behind NATs, one router that blocks UDP says nothing about the other peers.
                return false;
            }
        }
        return ready == members.size();
    }

    /** Waits in steps, because a large simulation computes for seconds, and only a report of progress can cancel it. */
    private boolean awaitReady(Member member, Runnable reportProgress) {
        JobClock.Deadline deadline = clock.deadline(settings.patience());
        Optional<Peer.Reachability> found = member.peer.natDetection().await(SHORT_STEP);
        while (found.isEmpty() && !deadline.hasPassed()) {
            reportProgress.run();
            found = member.peer.natDetection().await(SHORT_STEP);
        }
        found.ifPresent(reachability -> {
            member.publicEndpoint = reachability.endpoint();
            net.reachable(member.number, reachability.endpoint());
            if (behindNats) {
                net.behindRouter(member.number, reachability.endpoint().ip());
            }
        });
        return found.isPresent();
    }

    /** Waits for the links that the protocol makes and adopts them as the plan. Returns whether every peer has one. */
    private boolean awaitIntroductions() {
        JobClock.Deadline deadline = clock.deadline(settings.patience());
        clock.sleep(INTRODUCTIONS);
        while (linkedPeers() < members.size() && !deadline.hasPassed()) {
            progress.at("linking", linkedPeers(), members.size());
            clock.sleep(RETRY_INTERVAL);
        }
        plan.replaceWith(links());
        return linkedPeers() == members.size();
    }

    private int linkedPeers() {
        return (int) picture().rows().stream().filter(row -> row.links() > 0).count();
    }

    private boolean awaitLinks(List<Edge> edges) {
        JobClock.Deadline deadline = clock.deadline(settings.patience());
        int linked = 0;
        for (Edge edge : edges) {
            while (!linked(edge.low(), edge.high()) || !linked(edge.high(), edge.low())) {
                if (deadline.left().isNegative()) {
                    return false;
                }
                clock.afterOverload(() -> mend(missingLinks(), settings.patience()));
                progress.at("linking", linked, edges.size());
                world.sleep(world.isSimulated() ? SHORT_STEP : STEP);
            }
            progress.at("linking", ++linked, edges.size());
            deadline.progress(linked);
        }
        return true;
    }

    private boolean linked(int from, int to) {
        Member one = members.get(from);
        Member other = members.get(to);
        return one != null
                && other != null
                && clock.retry(() -> one.peer.srpLink(other.peer.srpId())).isPresent();
    }

    @Override
    public Optional<Duration> ping(int from, int to) {
        Member source = member(from);
        Bytes target = member(to).peer.srpId();
        return counts.pinged(clock.retry(() -> source.pinger.ping(target, PING_TIMEOUT, clock), Optional::isEmpty));
    }

    @Override
    public Delivery deliver(int from, String text) {
        Member source = member(from);
        clock.afterOverload(this::restoreLinks);
        Publication publication = source.publish(text);
        Bytes id = clock.await(publication.stored(), settings.patience())
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.TIMEOUT,
                        "peer " + from + " did not publish the message in time; "
                                + clock.overload().orElse("try again")));
        return awaitDelivery(JobNetwork.item(id));
    }

    private void killSeed(int number) {
        if (number > SEEDS || !killedSeeds.add(number)) {
            throw new IllegalArgumentException(
                    "there is no running seed " + number + "; the testbed started with seeds 1 to " + SEEDS);
        }
        seeds.get(number - 1).close();
        net.left(-number);
    }

    @Override
    public void kill(int number) {
        if (number < 0) {
            killSeed(-number);
        } else {
            super.kill(number);
        }
    }

    @Override
    public int add() {
        List<Integer> neighbours = selfOrganizing ? List.of() : randomNeighbours();
        Member member = add(neighbours);
        plan.joined(member.number, neighbours);
        awaitReady(member, () -> {});
        if (selfOrganizing) {
            clock.sleep(INTRODUCTIONS);
            neighbours = members.keySet().stream()
                    .filter(other -> linked(member.number, other))
                    .toList();
            plan.joined(member.number, neighbours);
        } else if (behindNats) {
            neighbours.forEach(neighbour -> introduce(member, member(neighbour)));
        }
        neighbours.forEach(neighbour -> member.open(member(neighbour)));
        trade(member);
        return member.number;
    }

    @Override
    void relink(int one, int other) {
        introduce(member(one), member(other));
        member(one).reopen(member(other));
    }

    @Override
    void sever(int one, int other) {
        member(one).closeChannels(member(other));
    }

    private static void introduce(Member one, Member other) {
        one.peer.addSrpBootstrap(other.publicEndpoint);
        other.peer.addSrpBootstrap(one.publicEndpoint);
    }

    @Override
    public void healAll() {
        net.cuts().healAll();
        restoreLinks();
    }

    @Override
    void restoreLinks() {
        mend(missingLinks(), settings.patience());
        reopenChannels();
    }

    /**
     * Introduces the ends of the missing links until all are up or the timeout expires, and returns the number still
     * missing.
     */
    private int mend(List<Edge> missing, Duration timeout) {
        JobClock.Deadline deadline = clock.deadline(timeout);
        List<Edge> left = missing;
        while (!left.isEmpty() && !deadline.hasPassed()) {
            left.forEach(edge -> introduce(member(edge.low()), member(edge.high())));
            clock.sleep(RETRY_INTERVAL);
            left = left.stream()
                    .filter(edge -> members.containsKey(edge.low()) && members.containsKey(edge.high()))
                    .filter(edge -> !linked(edge.low(), edge.high()) || !linked(edge.high(), edge.low()))
                    .toList();
            deadline.progress(missing.size() - left.size());
        }
        return left.size();
    }

    @Override
    public int mend() {
        int left = mend(missingLinks(), MEND_PATIENCE);
        reopenChannels();
        return left;
    }

    /** Removes the links that the new topology lacks, and starts to establish the missing ones. */
    @Override
    public void shape(Topology topology) {
        Set<Edge> wanted = wanted(topology);
        Set<Edge> present = new TreeSet<>(links());
        Set<Edge> before = new TreeSet<>(present);
        before.addAll(plan.all());
        plan.replaceWith(wanted);
        net.cuts().reshape(before.stream().map(SrpJob::pair), wanted.stream().map(SrpJob::pair));
        snapshots &= 2 * wanted.size() <= CHANNELS_MAX;
        for (Edge edge : before) {
            if (!snapshots || !wanted.contains(edge)) {
                member(edge.low()).disconnect(member(edge.high()));
            }
        }
        for (Edge edge : wanted) {
            if (!present.contains(edge)) {
                introduce(member(edge.low()), member(edge.high()));
            }
        }
        reopenChannels();
    }

    private void reopenChannels() {
        uncutLinks().forEach(edge -> member(edge.low()).reopen(member(edge.high())));
    }

    private static List<Integer> pair(Edge edge) {
        return List.of(edge.low(), edge.high());
    }

    @Override
    public List<Edge> proxiedLinks() {
        return proxiedLinks;
    }

    @Override
    public Picture picture() {
        Set<Edge> proxied = new TreeSet<>();
        List<Row> rows = new ArrayList<>();
        List<Edge> links = new ArrayList<>();
        int linkEnds = 0;
        for (Member member : members.values()) {
            PeerStatus status;
            try {
                status = clock.retry(member.peer::status);
            } catch (PeerException gone) {
                // The peer was killed in the meantime.
                continue;
            }
            Row row = row(member, status);
            rows.add(row);
            linkEnds += row.links();
            for (PeerStatus.Link link : status.links()) {
                net.number(link.peerId())
                        .filter(number -> number < 0 || members.containsKey(number))
                        .filter(number -> !net.cuts().apart(member.number, number))
                        .map(other -> Edge.of(member.number, other))
                        .ifPresent(edge -> {
                            links.add(edge);
                            if (edge.low() >= 0 && link.path().equals("proxied")) {
                                proxied.add(edge);
                            }
                        });
            }
        }
        List<Edge> sorted = links.stream().sorted().distinct().toList();
        net.links(sorted);
        proxiedLinks = List.copyOf(proxied);
        return new Picture(
                List.copyOf(rows),
                sorted.stream().filter(edge -> edge.low() >= 0).toList(),
                counts.summary(
                        world,
                        Transport.UDP,
                        members.size(),
                        linkEnds,
                        plan.missing(sorted, net.cuts()).size()));
    }

    @Override
    public Row row(int number) {
        Member member = member(number);
        return row(member, clock.retry(member.peer::status));
    }

    private Row row(Member member, PeerStatus status) {
        return new Row(
                member.number,
                member.peer.srpId().hex().substring(0, 16),
                member.peer.srpEndpoint().toString(),
                status.natType(),
                (int) status.links().stream()
                        .filter(link -> !link.indexed())
                        // Hide removed links at once, since a peer takes half a minute to detect the loss.
                        .filter(link -> net.number(link.peerId())
                                .filter(other -> !net.cuts().apart(member.number, other))
                                .isPresent())
                        .count(),
                member.received.get(),
                status.cachePackets());
    }

    @Override
    public void close() {
        clock.close();
        members.values().forEach(Member::close);
        members.clear();
        seeds.forEach(Peer::close);
    }
}
