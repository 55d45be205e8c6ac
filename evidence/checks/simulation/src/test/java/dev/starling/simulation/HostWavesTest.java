package dev.starling.simulation;

import static dev.starling.simulation.Waves.TIMEOUT;
import static dev.starling.simulation.Waves.assertReached;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.GossipConfig;
import dev.starling.config.KadConfig;
import dev.starling.config.RelayLimits;
import dev.starling.config.ResourceLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.MemoryProtocolStore;
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.libp2p.Verdict;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Connection;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import dev.starling.testing.accounts.Accounts.Stage;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import dev.starling.topics.TopicMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the host's protocols at ten times their limits. */
@Tag("large")
class HostWavesTest {
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final String QUIC = "/ip4/0.0.0.0/udp/4001/quic-v1";
    private static final String ECHO = "/echo/1";
    private static final int ENDINGS = 7;
    private static final byte[] DATA = new byte[40_000];

    private final Waves waves = new Waves();
    private final SimulatedWorld world = waves.world;

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    /** Echoes a request after a second, unless its first byte asks for a reset or for an early close. */
    private void echo(Stream stream) {
        int ending = stream.readExactly(1)[0];
        world.sleep(ofSeconds(1));
        if (ending == 1) {
            stream.reset();
        } else if (ending != 2) {
            stream.write(stream.readAll(DATA.length));
        }
    }

    /** Ends a stream in one of the {@link #ENDINGS}, of which 0 is orderly. */
    private void use(Stream stream, int number) {
        try (stream) {
            int ending = number % ENDINGS;
            stream.timeout(ending == 3 ? ofMillis(100) : TIMEOUT);
            stream.write(new byte[] {(byte) ending});
            stream.write(DATA);
            switch (ending) {
                case 4 -> stream.reset();
                case 5 -> stream.closeRead();
                default -> stream.closeWrite();
            }
            if (ending < 4) {
                stream.readExactly(DATA.length);
            } else {
                world.sleep(ofSeconds(2));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void a_multiplexer_regains_its_streams(String address) throws Exception {
        Peer server = waves.peer(
                options -> options.yamux(yamux -> yamux.streams(yamux.streams().inboundMax(8))));
        server.handle(ECHO, this::echo);
        Connection connection = connect(waves.peer(), server, address);
        waves.run(wave -> {
            waves.atOnce(2 * ENDINGS, i -> use(connection.open(TIMEOUT, ECHO), wave + i));
            assertThat(waves.atOnce(2, i -> use(connection.open(TIMEOUT, "/unknown/1"), 0)))
                    .isZero();
            world.run(TIMEOUT);
            assertThat(waves.atOnce(6, i -> use(connection.open(TIMEOUT, ECHO), 0)))
                    .isEqualTo(6);
        });
    }

    private static Connection connect(Peer client, Peer server, String transport) {
        return client.connect(addresses(server, transport), TIMEOUT);
    }

    private static List<Multiaddr> addresses(Peer server, String transport) {
        return server.addresses().stream()
                .filter(one -> one.has(MultiaddrProtocol.UDP) == transport.equals(QUIC))
                .toList();
    }

    @Test
    void the_resource_manager_regains_its_streams_and_its_memory() throws Exception {
        Consumer<PeerOptions> small = options -> options.resources(limits -> limits.system(new ResourceLimits.Limit(
                limits.system().connections(), new ResourceLimits.Count(16, 12, 28), 4 << 16)));
        Peer server = waves.peer(small);
        Peer client = waves.peer(small);
        server.handle(ECHO, this::echo);
        Connection connection = connect(client, server, TCP);
        waves.run(wave -> {
            waves.atOnce(2 * ENDINGS, i -> use(connection.open(TIMEOUT, ECHO), wave + i));
            client.openAsync(server.peerId(), TIMEOUT, ECHO).cancel();
            world.run(TIMEOUT);
            assertThat(waves.atOnce(4, i -> use(connection.open(TIMEOUT, ECHO), 0)))
                    .isEqualTo(4);
        });
        assertReached(client, "resource-streams");
        assertReached(server, "streams-of-address");
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void a_swarm_regains_its_connections(String address) throws Exception {
        Peer server = waves.peer(options ->
                options.swarm(swarm -> swarm.connections(swarm.connections().limits(10, 2, 8))));
        server.handle(ECHO, this::echo);
        List<Peer> clients = IntStream.range(0, 4).mapToObj(i -> waves.peer()).toList();
        List<String> caches = new ArrayList<>(List.of("reach.AutoNatClient$AddressState reachedFrom"));
        if (address.equals(TCP)) {
            // These clients try QUIC only now and then, so each wave can be the first to use a counter or a pooled
            // chunk.
            caches.addAll(
                    List.of("internal.host.quic.TransportCounters values", "internal.quic.stream.ChunkPool free"));
        }
        waves.run(
                wave -> {
                    waves.atOnce(
                            clients.size(),
                            i -> use(connect(clients.get(i), server, address).open(TIMEOUT, ECHO), wave + i));
                    server.ban(server.connections().getFirst().remote(), ofSeconds(1));
                    server.connections().forEach(Connection::close);
                    world.run(TIMEOUT);
                    Pending<Connection> cancelled = clients.getFirst()
                            .connectAsync(addresses(server, address).getFirst(), TIMEOUT);
                    world.run(ofMillis(20L * wave));
                    cancelled.cancel();
                    assertThat(waves.atOnce(
                                    1,
                                    i -> server.connect(
                                            Multiaddr.parse(address.replace("0.0.0.0", "192.0.2.1")), ofSeconds(1))))
                            .isZero();
                    use(connect(clients.getLast(), server, address).open(TIMEOUT, ECHO), 0);
                },
                caches.toArray(String[]::new));
        assertReached(server, "inbound-connections");
    }

    @Test
    void an_autonat_server_stays_usable_when_its_newest_connection_closes() throws Exception {
        Seed seed = Seed.start(world);
        Peer client = waves.peer();
        connect(client, seed.peer(), TCP);
        waves.run(wave -> {
            Connection newest = client.dialNewConnection(addresses(seed.peer(), TCP), TIMEOUT);
            world.run(ofSeconds(2));
            newest.close();
        });
    }

    @Test
    void a_relay_regains_its_reservations_and_its_circuits() throws Exception {
        Seed seed = Seed.start(
                world,
                options -> options.relay(
                                RelayLimits.DEFAULT
                                        .reservations(2)
                                        .reservationsPerIp(512)
                                        .circuits(2)
                                        .circuitsPerPeer(2)
                                        .circuit(CircuitLimit.NONE),
                                ServicePolicy.OPEN)
                        .peer(Waves::quiet));
        List<Peer> homes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            world.nextNat(NatKind.SYM);
            homes.add(waves.peer(options -> options.bootstrap(seed.address())));
            world.run(ofSeconds(3));
        }
        Peer server = homes.removeFirst();
        server.handle(ECHO, this::echo);
        waves.run(wave -> {
            assertThat(waves.atOnce(3, i -> use(homes.get(i).open(server.peerId(), TIMEOUT, ECHO), 0)))
                    .isEqualTo(2);
            Peer leaving = homes.removeFirst();
            homes.add(world.restart(wave % 2 == 0 ? world.leave(leaving) : world.crash(leaving)));
            server.connections().stream().filter(Connection::relayed).forEach(Connection::close);
            world.run(ofMinutes(1));
        });
        assertReached(seed.peer(), "relay-reservations");
    }

    @Test
    void a_turn_server_regains_its_allocations() throws Exception {
        Seed seed = Seed.start(
                world,
                options -> options.turn(
                                TurnLimits.DEFAULT
                                        .allocations(3)
                                        .allocationsPerUser(2)
                                        .bytesPerSecond(1 << 20)
                                        .lifetimeSecondsMax(600),
                                ServicePolicy.OPEN)
                        .turnUser("ann", "secret")
                        .peer(Waves::quiet));
        Endpoint server = Endpoint.parse(seed.turnAddress());
        List<DatagramDriver> hosts =
                List.of(world.newDatagramDriver(), world.newDatagramDriver(), world.newDatagramDriver());
        waves.run(wave -> {
            List<TurnClientMachine.Event> events = new ArrayList<>();
            List<DatagramRun<TurnClientMachine.Command>> runs = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                runs.add(hosts.get(i / 3)
                        .open(new DatagramJob<TurnClientMachine.Command, TurnClientMachine.Event>(
                                "turn",
                                new TurnClientMachine(server, "ann", i == 5 ? "wrong" : "secret"),
                                List.of(Endpoint.parse("0.0.0.0:0")),
                                2048,
                                events::add,
                                broken -> {})));
                runs.getLast().begin();
                world.run(ofSeconds(1));
                runs.getLast().command(new TurnClientMachine.Command.Allow(server));
            }
            assertThat(events)
                    .filteredOn(TurnClientMachine.Event.Borrowed.class::isInstance)
                    .hasSize(4);
            Accounts.check(world, Stage.BUSY, List.of());
            // The other allocations expire.
            runs.get(3).command(new TurnClientMachine.Command.Leave());
            world.run(ofSeconds(1));
            runs.forEach(DatagramRun::close);
            world.run(ofMinutes(11));
        });
        assertReached(seed.peer(), "turn-allocations");
        assertReached(seed.peer(), "turn-allocations-of-user");
    }

    @Test
    void resumable_streams_and_tunnels_end_however_their_connections_do() throws Exception {
        Peer server = waves.peer(
                options -> options.yamux(yamux -> yamux.streams(yamux.streams().inboundMax(12))));
        Peer client = waves.peer();
        Tunnels.on(server).resumeTimeout(TIMEOUT);
        Tunnels.on(client).resumeTimeout(TIMEOUT);
        Exposure exposure = Tunnels.on(server).serve("echo", this::echo, caller -> true);
        RemoteService service = Tunnels.on(client).service(server.addresses().getFirst(), "echo");
        List<Runnable> faults = List.of(
                () -> server.connections().forEach(Waves::abort),
                () -> exposure.allow(caller -> false),
                () -> world.host(client).disconnect(ofSeconds(30)));
        waves.run(
                wave -> {
                    for (Runnable fault : faults) {
                        world.at(world.elapsed().plusMillis(150L * wave), fault);
                        waves.atOnce(2 * ENDINGS, i -> use(service.open(), i));
                        world.run(ofMinutes(1));
                        exposure.allow(caller -> true);
                        use(service.open(), 0);
                    }
                },
                "resumable.StreamRegistry refused");
        assertReached(server, "inbound-streams");
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void datagram_sockets_release_their_queues(String address) throws Exception {
        Peer server = waves.peer();
        Peer client = waves.peer();
        connect(client, server, address);
        PeerId absent = world.newIdentity().peerId();
        waves.run(wave -> {
            try (PeerDatagramSocket in = PeerDatagramSocket.bind(server, ECHO);
                    PeerDatagramSocket out = PeerDatagramSocket.bind(client, ECHO)) {
                out.connect(server.peerId(), TIMEOUT);
                for (int i = 0; i < 400; i++) {
                    out.send(i % 10 == 0 ? absent : server.peerId(), new byte[3000]);
                }
                assertThat(in.receive(TIMEOUT)).isPresent();
                assertThat(out.dropped()).isPositive();
                in.allow(sender -> wave % 2 == 0);
                out.send(server.peerId(), new byte[3000]);
                Accounts.check(world, Stage.BUSY, List.of());
            }
        });
    }

    @Test
    void a_dht_keeps_the_size_of_its_store_and_forgets_its_queries() throws Exception {
        long lifeNs = ofMinutes(1).toNanos();
        DhtOptions small = DhtOptions.publicIpfs()
                .mode(DhtOptions.Mode.SERVER)
                .config(KadConfig.DEFAULT.store(KadConfig.DEFAULT
                        .store()
                        .recordTtlNs(lifeNs)
                        .addressTtlNs(lifeNs)
                        .valueBytesMax(1000)
                        .valuesPerSender(2)
                        .providersMax(4)
                        .providersPerSender(3)
                        .providersPerKey(2)));
        Peer first = waves.peer();
        Dht.on(first, small);
        List<Dht> tables = IntStream.range(0, 2)
                .mapToObj(i -> Dht.on(
                        waves.peer(options ->
                                options.bootstrap(first.addresses().getFirst().toString())),
                        small))
                .toList();
        List<Identity> names =
                IntStream.range(0, 6).mapToObj(i -> world.newIdentity()).toList();
        world.run(TIMEOUT);
        waves.run(
                wave -> waves.atOnce(8, i -> {
                    Dht dht = tables.get(i % 2);
                    Multihash content = Multihash.sha2_256(Bytes.utf8("%032d".formatted(wave * 8 + i)));
                    try {
                        dht.findProviders(content).cancel();
                        dht.startProviding(content).await(i == 7 ? ofMillis(30) : TIMEOUT);
                        dht.publishName(names.get(i % names.size()), "/ipfs/bafkqaaa")
                                .await(TIMEOUT);
                        dht.findAddresses(names.getFirst().peerId()).await(TIMEOUT);
                    } finally {
                        dht.stopProviding(content);
                    }
                }),
                "internal.host.spi.MemoryProtocolStore");
        assertReached(first, "dht-store");
    }

    @Test
    void a_store_in_memory_drops_its_oldest_records_as_a_state_folder_does() {
        ProtocolStore store = new MemoryProtocolStore();
        int capacity = (8 << 20) / ProtocolStore.RECORD_BYTES_MAX;
        IntFunction<Bytes> record = number -> Bytes.wrap(ByteBuffer.allocate(ProtocolStore.RECORD_BYTES_MAX)
                .putInt(number)
                .array());
        IntStream.range(0, 2 * capacity).mapToObj(record).forEach(store::add);
        store.remove(record.apply(capacity + 1));
        store.add(record.apply(0));
        assertThat(store.records()).hasSize(capacity).startsWith(record.apply(capacity));
    }

    @Test
    void topics_release_their_messages_whatever_the_verdicts() throws Exception {
        int judged = 4;
        GossipConfig small = GossipConfig.DEFAULT.limits(GossipConfig.Limits.DEFAULT
                .messageBytesMax(1000)
                .topicsPerPeer(2)
                .seenMax(16)
                .cacheBytesMax(8000)
                .validatingMax(judged));
        Peer reader = waves.peer();
        Peer writer = waves.peer();
        Gossip.on(reader, small);
        Gossip.on(writer);
        connect(writer, reader, TCP);
        waves.run(
                wave -> {
                    List<Topic> topics = IntStream.range(0, 3)
                            .mapToObj(i -> Gossip.on(writer).topic(wave + "/" + i))
                            .toList();
                    List<TopicMessage> received = new ArrayList<>();
                    AtomicInteger verdicts = new AtomicInteger();
                    try (Topic topic = Gossip.on(reader)
                            .topic(
                                    topics.getFirst().name(),
                                    options -> options.validator(message -> {
                                        world.sleep(ofSeconds(1));
                                        return Verdict.values()[verdicts.getAndIncrement() % Verdict.values().length];
                                    }))) {
                        topic.subscribe(received::add).onFailure(lost -> {});
                        assertThat(topics.getFirst().awaitPeers(1, TIMEOUT)).isTrue();
                        IntStream.range(0, 3 * judged)
                                .forEach(i -> topics.getFirst().publish(new byte[100 * i]));
                        topics.getLast().publish("unheard");
                        // The last message is still being validated when the topic closes.
                        world.run(ofMillis(3500));
                    }
                    assertThat(received).isNotEmpty();
                    topics.forEach(Topic::close);
                    world.run(ofMinutes(2));
                },
                "internal.libp2p.gossipsub.MessageLosses recent");
        assertReached(reader, "topic-validation");
    }

    @Test
    void groups_keep_the_size_of_their_cache_and_release_what_a_member_leaves() throws Exception {
        Consumer<PeerOptions> small = options ->
                Waves.quiet(options).srp(srp -> srp.limits(srp.limits().cacheBytes(32_000)));
        Seed seed = Seed.start(world, options -> options.peer(small));
        List<Peer> members = world.peers(2, small.andThen(options -> options.bootstrap(seed.address())));
        waves.run(
                wave -> {
                    try (PeerGroup writer = members.getFirst().joinGroup("group " + wave, "secret");
                            PeerGroup reader = members.getLast().joinGroup("group " + wave, "secret")) {
                        List<Message> received = new ArrayList<>();
                        reader.subscribeInOrder(TIMEOUT, received::add);
                        world.run(TIMEOUT);
                        waves.atOnce(12, i -> {
                            world.sleep(ofMillis(200L * i));
                            writer.publish(new byte[i == 11 ? 15_000 : 3000]).awaitHolders(1, ofSeconds(1));
                        });
                        writer.sendUnicast(members.getLast().srpId(), "event", new byte[3000]);
                        writer.sendUnicast(Bytes.wrap(new byte[32]), "event", new byte[1]);
                        writer.query("{}", answer -> {}).close();
                        reader.fetch(Bytes.wrap(new byte[32]));
                        world.run(ofSeconds(1));
                        assertThat(received).isNotEmpty();
                    }
                },
                "internal.groups.PendingCommands publications",
                "internal.srp.ReplicationTracker publications",
                "internal.srp.cache.RecentEvictions");
        assertReached(members.getFirst(), "group-cache");
    }
}
