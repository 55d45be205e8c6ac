package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.core.SpanRecord;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.peer.Traced;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The main job over libp2p streams. Each message uses its own stream; a PING is answered by a PONG, after which both
 * sides close. A published message is flooded: each peer forwards it once to every connected peer.
 */
public final class StreamJob extends MainJob {
    private static final String PING = "/starling/testbed/ping/1.0.0";
    private static final String MESSAGE = "/starling/testbed/message/1.0.0";
    private static final int MESSAGE_BYTES_MAX = 64 << 10;
    /** Above this number of channels, banks are disabled, because each channel needs a thread at each end. */
    private static final int CHANNELS_MAX = 20_000;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** One peer of the job. */
    final class Member extends JobMember {
        final StreamBankChannels channels;
        private final Set<Bytes> seen = ConcurrentHashMap.newKeySet();
        /** The numbers of the connections that the job has closed and that are still shutting down. */
        private final Set<Long> ended = ConcurrentHashMap.newKeySet();

        Member(int number, Peer peer) {
            super(StreamJob.this, number, peer, /* ordered= */ true);
            channels = StreamBankChannels.of(bank, peer, id -> Optional.ofNullable(names.get(id)), payments());
            peer.handle(PING, this::answer);
            peer.handle(MESSAGE, this::take);
        }

        private StreamBankChannels.MessageObserver payments() {
            return new StreamBankChannels.MessageObserver() {
                @Override
                public void sends(PeerId to, String kind, byte[] message) {
                    net.messageSent(number, to, kind, message);
                }

                @Override
                public void receives(PeerId from, byte[] message) {
                    net.messageReceived(number, from, message);
                }
            };
        }

        private void take(Stream stream) {
            byte[] message = stream.readAll(MESSAGE_BYTES_MAX);
            stream.close();
            net.messageReceived(number, stream.connection().remote(), message);
            if (seen.add(Bytes.wrap(message))) {
                traced("hop", SpanRecord.Kind.CONSUMER, () -> {
                    // The run may end as soon as the last receipt is counted, so the span has to begin before that.
                    received.incrementAndGet();
                    net.delivered(number, item(message));
                    forward(message, Optional.of(stream.connection().remote()));
                });
            }
        }

        private void answer(Stream stream) {
            traced("PONG", SpanRecord.Kind.INTERNAL, () -> pong(stream));
        }

        private void pong(Stream stream) {
            byte[] question = stream.readAll(MESSAGE_BYTES_MAX);
            net.messageReceived(number, stream.connection().remote(), question);
            String text = Bytes.wrap(question).text();
            byte[] answer = Bytes.utf8(text.startsWith("PING ") ? "PONG " + text.substring(5) : "?")
                    .toArray();
            net.messageSent(number, stream.connection().remote(), "PONG", answer);
            stream.write(answer);
        }

        /**
         * Returns the open links. Across a cut, a closed connection lingers until packets pass again. AutoNAT dials back
         * with an identity of its own, and those connections are no links either.
         */
        List<Connection> links() {
            return peer.connections().stream()
                    .filter(connection ->
                            names.containsKey(connection.remote()) && !ended.contains(connection.number()))
                    .toList();
        }

        void disconnect(Member other) {
            ended.removeIf(gone -> peer.connections().stream().noneMatch(connection -> connection.number() == gone));
            channels.end(other.bank.name());
            for (Connection connection : peer.connections()) {
                if (connection.remote().equals(other.peer.peerId())) {
                    ended.add(connection.number());
                    connection.close();
                }
            }
        }

        boolean hasChannelsWith(Member other) {
            return channels.isOpen(other.bank.name());
        }

        /** Opens or reopens the bank channels, after recovering any transfers that were lost in flight. */
        void openChannels(Member other, Connection connection) {
            channels.end(other.bank.name());
            other.channels.end(bank.name());
            BankPeer.settle(bank, other.bank);
            channels.expect(other.bank.name());
            other.channels.expect(bank.name());
            channels.open(connection);
        }

        void publish(byte[] message) {
            seen.add(Bytes.wrap(message));
            traced("publish", SpanRecord.Kind.PRODUCER, () -> forward(message, Optional.empty()));
        }

        private void traced(String name, SpanRecord.Kind kind, Runnable body) {
            Traced.call(traces.tracer(), peer.label(), name, kind, span -> {
                body.run();
                return true;
            });
        }

        private void forward(byte[] message, Optional<PeerId> from) {
            for (Connection connection : links()) {
                if (!from.equals(Optional.of(connection.remote()))) {
                    sendMessage(connection, message);
                }
            }
        }

        private void sendMessage(Connection connection, byte[] message) {
            try (Stream stream = connection.open(MESSAGE)) {
                net.itemForwarded(number, connection.remote(), item(message), message);
                stream.write(message);
            } catch (PeerException gone) {
                // The peer was killed in the meantime. The other peers forward the message.
            }
        }
    }

    private final Map<Integer, Member> members = new ConcurrentSkipListMap<>();
    private final LinkDialer dialer;
    private final Map<PeerId, Bytes> names = new ConcurrentHashMap<>();
    private final AtomicInteger publishedSoFar = new AtomicInteger();

    StreamJob(World world, Settings settings, Progress progress, JobTraces traces, Watch watch) {
        super(world, settings, progress, traces, watch, CHANNELS_MAX);
        if (settings.transport() != Transport.QUIC && world instanceof SimulatedWorld simulated) {
            SimulatorAccess.simulator(simulated).disableQuic();
        }
        dialer = new LinkDialer(world, clock, progress, this::link);
    }

    /** Returns a message's item name, which is its leading sequence number. */
    private static String item(byte[] message) {
        return Bytes.wrap(message).text().split(" ", 2)[0];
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
        clock.start();
        List<Edge> edges = settings.topology().edges(settings.peers(), random);
        snapshots = settings.banks() && 2 * edges.size() <= CHANNELS_MAX;
        for (int i = 0; i < settings.peers(); i++) {
            add(List.of());
            progress.at("starting", i + 1, settings.peers());
        }
        plan.replaceWith(edges);
        return dialer.dialAll(edges, settings.patience());
    }

    /** Establishes a link and returns whether it is up. It also returns true if either peer has been killed. */
    private boolean link(Edge edge, Duration timeout) {
        Member from = members.get(edge.high());
        Member to = members.get(edge.low());
        return from == null || to == null || link(from, to, timeout);
    }

    private void reopen(Edge edge) {
        Member from = members.get(edge.high());
        Member to = members.get(edge.low());
        if (from != null && to != null && !(from.hasChannelsWith(to) && to.hasChannelsWith(from))) {
            from.links().stream()
                    .filter(connection -> connection.remote().equals(to.peer.peerId()))
                    .findFirst()
                    .ifPresent(connection -> from.openChannels(to, connection));
        }
    }

    @Override
    public int mend() {
        int left = dialer.dialOnce(missingLinks(), MEND_PATIENCE).size();
        reopenChannels();
        return left;
    }

    /** A bank channel can be lost while its link is up. */
    private void reopenChannels() {
        if (snapshots) {
            uncutLinks().forEach(this::reopen);
        }
    }

    private Member add(List<Integer> neighbours) {
        int number = nextNumber.getAndIncrement();
        Peer peer = world.peer(options -> options.label("peer-" + number)
                .srp(false)
                .gate(net.gate(number))
                .tracing(traces.tracer())
                .listen("/ip4/" + settings.listenHost() + settings.transport().listenSuffix()));
        names.put(peer.peerId(), Bytes.utf8(peer.label()));
        Member member = new Member(number, peer);
        members.put(number, member);
        net.joined(number, peer, address(peer));
        if (snapshots) {
            member.bank.trade(tradeEvery(settings.peers()));
        }
        plan.joined(number, neighbours);
        neighbours.forEach(neighbour -> link(member, member(neighbour)));
        return member;
    }

    /**
     * Returns the transfer interval for about 400 transfers per second in total. The rate is lower above 200 peers,
     * because each transfer carries a vector clock with an entry per peer.
     */
    private static Duration tradeEvery(int peers) {
        return Duration.ofMillis(Math.max(50, peers * 5L / 2) * Math.max(200, peers) / 200);
    }

    private static String address(Peer peer) {
        return peer.addresses().stream()
                .findFirst()
                .flatMap(Multiaddr::endpoint)
                .map(Object::toString)
                .orElse("-");
    }

    private boolean link(Member from, Member to) {
        return link(from, to, settings.patience());
    }

    private boolean link(Member from, Member to, Duration timeout) {
        try {
            Connection connection = from.peer.connect(to.peer.addresses(), timeout);
            if (snapshots) {
                from.openChannels(to, connection);
            }
            return true;
        } catch (PeerException e) {
            return false;
        }
    }

    @Override
    public Optional<Duration> ping(int from, int to) {
        Member source = member(from);
        Member other = member(to);
        List<Multiaddr> target = other.peer.addresses();
        boolean linked = source.links().stream().anyMatch(link -> link.remote().equals(other.peer.peerId()));
        return counts.pinged(Traced.call(traces.tracer(), source.peer.label(), "PING", SpanRecord.Kind.CLIENT, span -> {
            Optional<Duration> rtt =
                    clock.retry(() -> pong(source, target, source.number + "-" + to), Optional::isEmpty);
            span.event(rtt.isPresent() ? "PONG" : Pinger.NO_ANSWER, "");
            if (rtt.isEmpty() && span instanceof Traced traced) {
                traced.fail(Pinger.NO_ANSWER);
            }
            if (!linked && !plan.wants(Edge.of(from, to))) {
                // The connection was opened only for this ping and is not part of the topology.
                disconnect(source, other);
            }
            return rtt;
        }));
    }

    /** Returns the time from PING to PONG on a new stream, connecting first if there is no link. */
    private Optional<Duration> pong(Member source, List<Multiaddr> target, String id) {
        try {
            Connection connection = source.peer.connect(target, PING_TIMEOUT);
            Duration sent = world.elapsed();
            try (Stream stream = connection.open(PING)) {
                stream.timeout(PING_TIMEOUT);
                byte[] question = Bytes.utf8("PING " + id).toArray();
                net.messageSent(source.number, connection.remote(), "PING", question);
                stream.write(question);
                stream.closeWrite();
                byte[] pong = stream.readAll(MESSAGE_BYTES_MAX);
                net.messageReceived(source.number, connection.remote(), pong);
                String answer = Bytes.wrap(pong).text();
                return answer.equals("PONG " + id) ? Optional.of(world.elapsed().minus(sent)) : Optional.empty();
            }
        } catch (PeerException e) {
            return Optional.empty();
        }
    }

    @Override
    public Delivery deliver(int from, String text) {
        Member source = member(from);
        clock.afterOverload(this::restoreLinks);
        // The sequence number distinguishes two messages with the same text.
        byte[] message =
                Bytes.utf8(publishedSoFar.incrementAndGet() + " " + text).toArray();
        net.published(from, item(message), text, net.nowNs());
        world.spawn("publish from " + from, () -> source.publish(message));
        return awaitDelivery(item(message));
    }

    @Override
    void sever(int one, int other) {
        disconnect(member(one), member(other));
    }

    private static void disconnect(Member one, Member other) {
        one.disconnect(other);
        other.disconnect(one);
    }

    @Override
    void relink(int one, int other) {
        link(member(one), member(other));
    }

    @Override
    public void healAll() {
        net.cuts().healAll();
        dialMissing();
    }

    @Override
    void restoreLinks() {
        dialMissing();
        reopenChannels();
    }

    @Override
    public void shape(Topology topology) {
        Set<Edge> wanted = wanted(topology);
        plan.replaceWith(wanted);
        for (Edge edge : links()) {
            if (!wanted.contains(edge)) {
                sever(edge.low(), edge.high());
            }
        }
        net.cuts().healLinks();
        dialMissing();
    }

    private void dialMissing() {
        dialer.dialAll(missingLinks(), settings.patience());
    }

    @Override
    public Picture picture() {
        List<Row> rows = new ArrayList<>();
        List<Edge> links = new ArrayList<>();
        int linkEnds = 0;
        for (Member member : members.values()) {
            List<Connection> connections = member.links();
            rows.add(row(member, connections.size()));
            linkEnds += connections.size();
            for (Connection connection : connections) {
                net.number(connection.remote())
                        .filter(members::containsKey)
                        .ifPresent(other -> links.add(Edge.of(member.number, other)));
            }
        }
        List<Edge> sorted = links.stream().sorted().distinct().toList();
        net.links(sorted);
        return new Picture(
                List.copyOf(rows),
                sorted,
                counts.summary(
                        world,
                        settings.transport(),
                        members.size(),
                        linkEnds,
                        plan.missing(sorted, net.cuts()).size()));
    }

    @Override
    public int add() {
        return add(randomNeighbours()).number;
    }

    @Override
    public Row row(int number) {
        Member member = member(number);
        return row(member, member.links().size());
    }

    private static Row row(Member member, int links) {
        return new Row(
                member.number,
                member.peer.peerId().toString(),
                address(member.peer),
                "-",
                links,
                member.received.get(),
                0);
    }

    @Override
    public void close() {
        clock.close();
        List<Member> leaving = List.copyOf(members.values());
        leaving.forEach(member -> member.bank.close());
        new ParallelRunner(world)
                .run(leaving.size(), CLOSE_TIMEOUT, i -> leaving.get(i).peer.close());
        members.clear();
    }
}
