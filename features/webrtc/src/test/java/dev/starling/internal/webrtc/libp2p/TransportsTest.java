package dev.starling.internal.webrtc.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.libp2p.PeerBook;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.Tier;
import dev.starling.testing.accounts.StillUses;
import dev.starling.webrtc.WebRtc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransportsTest {
    private static final String DIRECT = "/ip4/0.0.0.0/udp/4001/webrtc-direct";
    private static final String ECHO = "/echo/1.0.0";
    private static final Duration SOON = Duration.ofSeconds(60);

    private World world = simulated(1);

    private static SimulatedWorld simulated(long seed) {
        return SimulatedWorld.seeded(seed).latency(Duration.ofMillis(10), Duration.ofMillis(10));
    }

    private SimulatedWorld simulation() {
        return (SimulatedWorld) world;
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    private Peer peer(Consumer<PeerOptions> more) {
        Peer peer = world.peer(options -> more.accept(options.srp(false).protocol(WebRtc.transports(rtc -> {}))));
        peer.handle(ECHO, stream -> stream.write(stream.readAll(4 << 20)));
        return peer;
    }

    private Peer listener() {
        return peer(options -> options.listen(DIRECT));
    }

    private Connection connect(Peer server) {
        return peer(options -> {}).connect(server.addresses().getFirst());
    }

    private static void assertEchoes(Connection connection, int bytes) {
        byte[] data = new byte[bytes];
        new Random(bytes).nextBytes(data);
        try (Stream stream = connection.open(ECHO)) {
            stream.write(data);
            stream.closeWrite();
            assertThat(Bytes.wrap(stream.readAll(bytes))).isEqualTo(Bytes.wrap(data));
        }
    }

    @Test
    void the_noise_prologue_matches_the_vector_of_the_specification() {
        String client = "3e79af40d6059617a0d83b83a52ce73b0c1f37a72c6043ad2969e2351bdca870";
        String server = "30fc9f469c207419dfdd0aab5f27a86c973c94e40548db9375cca2e915973b99";
        Bytes prologue = NoiseAuthentication.prologue(
                new Fingerprint("sha-256", Bytes.fromHex(client)), new Fingerprint("sha-256", Bytes.fromHex(server)));

        assertThat(prologue.hex()).isEqualTo("6c69627032702d7765627274632d6e6f6973653a1220" + client + "1220" + server);
    }

    @Test
    void a_frame_above_four_kibibytes_has_its_length_prefix_in_a_message_of_its_own() {
        assertThat(Frame.encode(ByteBuffer.allocate(4091)))
                .extracting(message -> message.length)
                .containsExactly(4096);
        assertThat(Frame.encode(ByteBuffer.allocate(4092)))
                .extracting(message -> message.length)
                .containsExactly(2, 4095);
        assertThat(Frame.encode(ByteBuffer.allocate(99_999)))
                .extracting(message -> message.length)
                .containsExactly(2, 16_382);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void both_versions_connect_and_carry_streams_in_both_directions(int version) {
        Peer server = listener();
        Peer client = world.peer(
                options -> options.srp(false).protocol(WebRtc.transports(rtc -> rtc.directVersion(version))));
        client.handle(ECHO, stream -> stream.write(stream.readAll(100)));
        Connection connection = client.connect(server.addresses().getFirst());

        assertThat(connection.identified().await(SOON)).isPresent();
        assertEchoes(connection, 100_000);
        assertEchoes(server.connections().getFirst(), 10);
        assertThat(server.connections().getFirst().remote()).isEqualTo(client.peerId());

        connection.close();
        assertThat(simulation().runUntil(() -> server.connections().isEmpty(), Duration.ofSeconds(1)))
                .isTrue();
    }

    @Test
    void a_wrong_certhash_a_wrong_peer_and_a_missing_certhash_fail_with_their_reasons() {
        Peer server = listener();
        Peer client = listener();
        String address = server.addresses().getFirst().toString();
        String otherHash = client.addresses()
                .getFirst()
                .first(MultiaddrProtocol.CERTHASH)
                .orElseThrow()
                .toString();
        Map<String, String> reasons = new LinkedHashMap<>();
        reasons.put(address.replaceFirst("/certhash/[^/]+", otherHash), "the remote certificate has the fingerprint");
        reasons.put(address.replaceFirst("/certhash/[^/]+", ""), "it has no SHA-256 /certhash");
        reasons.put(
                address.replaceFirst("/p2p/.*", "/p2p/" + world.newIdentity().peerId()),
                server.peerId().toString());

        reasons.forEach((wrong, reason) ->
                assertThatThrownBy(() -> client.connect(Multiaddr.parse(wrong))).hasMessageContaining(reason));
    }

    @Test
    void the_address_stays_the_same_across_a_restart() {
        Peer server = listener();
        List<Multiaddr> before = server.addresses();

        assertThat(simulation().restart(simulation().leave(server)).addresses()).isEqualTo(before);
    }

    @Test
    void twenty_percent_loss_delays_connections_but_changes_no_byte_and_each_run_replays() {
        for (long seed = 0; seed < Tier.count(1, 20); seed++) {
            assertThat(lossyRun(seed)).isEqualTo(lossyRun(seed));
        }
    }

    private String lossyRun(long seed) {
        world.close();
        world = simulated(seed).loss(0.2).jitter(Duration.ofMillis(5));
        assertEchoes(connect(listener()), 50_000);
        return simulation().traceHash();
    }

    @Test
    void a_reset_reaches_the_other_side_and_leaves_the_connection_usable() {
        Peer server = listener();
        server.handle("/reset", stream -> {
            stream.readExactly(1);
            stream.reset();
        });
        Connection connection = connect(server);
        Stream stream = connection.open("/reset");
        stream.write(new byte[1]);

        assertThatThrownBy(stream::read).hasMessageContaining("reset");
        assertEchoes(connection, 10);
    }

    @Test
    @Tag("large")
    void stalled_readers_block_only_their_own_streams_and_lose_nothing() {
        Peer server = listener();
        server.handle("/source", stream -> stream.write(new byte[300_000]));
        Connection connection = connect(server);
        List<Stream> stalled =
                IntStream.range(0, 5).mapToObj(i -> connection.open("/source")).toList();
        world.sleep(Duration.ofSeconds(5));
        Duration start = simulation().elapsed();

        assertEchoes(connection, 10_000);
        assertThat(simulation().elapsed().minus(start)).isLessThan(Duration.ofSeconds(1));
        world.sleep(Duration.ofMinutes(3));
        stalled.forEach(stream -> assertThat(stream.readAll(300_000)).hasSize(300_000));
    }

    @Test
    @Tag("slow")
    void more_streams_than_channel_ids_follow_each_other() {
        Connection connection = connect(listener());
        for (int i = 0; i < 1200; i++) {
            assertEchoes(connection, 10);
        }
    }

    @Test
    @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the first stream stays open")
    void a_relayed_address_with_webrtc_leads_to_a_connection_without_the_relay() {
        Peer relay = world.peer(options ->
                options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(RelayLimits.DEFAULT)));
        simulation().nextNat(NatKind.SYM);
        Peer server =
                peer(options -> options.bootstrap(relay.addresses().getFirst().toString()));
        Supplier<Optional<Multiaddr>> advertised = () -> server.addresses().stream()
                .filter(address -> address.has(MultiaddrProtocol.WEBRTC))
                .findFirst();
        assertThat(simulation().runUntil(() -> advertised.get().isPresent(), SOON))
                .isTrue();

        Peer client = peer(options -> {});
        Connection relayed = client.connect(advertised.get().orElseThrow());
        simulation().run(Duration.ofSeconds(2));

        assertThat(relayed.open(ECHO).connection().remoteAddress().toString()).endsWith("/webrtc");
        relay.close();
        assertEchoes(client.connect(server.peerId(), SOON), 200_000);
    }

    @Test
    void a_public_host_takes_no_offers() {
        Peer server = listener();

        assertThatThrownBy(() -> connect(server).open(Negotiation.PROTOCOL).read())
                .hasMessageContaining("reset");
        assertThat(server.status().counters()).containsEntry("host.webrtc-negotiation-refused", 1L);
    }

    private static ProtocolHost.ConnectCallback completing(Pending<Object> result) {
        return new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                result.complete(connection.remote());
            }

            @Override
            public void failed(PeerException cause) {
                result.fail(cause);
            }
        };
    }

    private Peer connectUntrusted(int version, Multiaddr address, Pending<Object> result) {
        Peer client = world.peer(
                options -> options.srp(false).protocol(WebRtc.transports(rtc -> rtc.directVersion(version))));
        ProtocolHost.of(client)
                .connectUntrusted(
                        address.peerId().orElseThrow(),
                        List.of(address),
                        PeerBook.UNKNOWN_SOURCE.orElseThrow(),
                        SOON,
                        completing(result));
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void an_address_from_a_remote_peer_is_dialed_but_receives_at_most_three_times_its_bytes_if_it_is_silent(
            int version) {
        Peer server = listener();
        Multiaddr address = server.addresses().getFirst();
        Pending<Object> reached = world.pending();
        Peer first = connectUntrusted(version, address, reached);
        assertThat(reached.await(SOON)).contains(server.peerId());

        simulation().crash(server);
        simulation().crash(first);
        Simulator network = SimulatorAccess.simulator(simulation());
        long datagrams = network.sent();
        long bytes = network.sentBytes();
        connectUntrusted(version, address, world.pending());
        simulation().run(SOON);

        assertThat(network.sent() - datagrams).isEqualTo(2);
        assertThat(network.sentBytes() - bytes)
                .isLessThanOrEqualTo(3L * address.bytes().length());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_limit_also_applies_to_the_addresses_of_a_hole_punch(boolean simultaneous) {
        Peer server = listener();
        List<Multiaddr> addresses = List.of(server.addresses().getFirst());
        simulation().crash(server);
        Peer client = world.peer(options -> options.srp(false).protocol(WebRtc.transports(rtc -> {})));
        long datagrams = SimulatorAccess.simulator(simulation()).sent();
        ProtocolHost.of(client)
                .connectDirectly(server.peerId(), addresses, simultaneous, SOON, completing(world.pending()));
        simulation().run(SOON);

        assertThat(SimulatorAccess.simulator(simulation()).sent() - datagrams).isEqualTo(2);
    }

    @Test
    void the_limit_also_applies_to_the_relay_in_a_circuit_address() {
        Peer relay = listener();
        Multiaddr circuit = Multiaddr.parse(relay.addresses().getFirst() + "/p2p-circuit/p2p/"
                + world.newIdentity().peerId());
        simulation().crash(relay);
        long datagrams = SimulatorAccess.simulator(simulation()).sent();
        connectUntrusted(1, circuit, world.pending());
        simulation().run(SOON);

        assertThat(SimulatorAccess.simulator(simulation()).sent() - datagrams).isEqualTo(2);
    }

    @Test
    void a_dial_back_uses_another_identity() {
        Peer server = listener();
        Peer tester = peer(options -> {});
        Pending<Object> result = world.pending();
        ProtocolHost.of(tester).dialBack(server.peerId(), server.addresses().getFirst(), SOON, completing(result));

        assertThat(result.await(SOON)).contains(server.peerId());
        assertThat(server.connections())
                .extracting(Connection::remote)
                .hasSize(1)
                .doesNotContain(tester.peerId());
    }

    @Test
    @Tag("system")
    void closing_a_peer_on_real_sockets_ends_its_connections_and_frees_its_port() {
        world.close();
        world = RealWorld.open();
        Peer server = peer(options -> options.listen("/ip4/127.0.0.1/udp/0/webrtc-direct"));
        Connection connection = connect(server);
        assertEchoes(connection, 20 << 16);
        String address = server.addresses().getFirst().toString().replaceFirst("/certhash.*", "");
        server.close();

        assertThatThrownBy(() -> assertEchoes(connection, 1)).isInstanceOf(PeerException.class);
        assertEchoes(connect(peer(options -> options.listen(address))), 1);
    }

    @Test
    void the_transport_works_on_real_sockets() {
        world.close();
        world = RealWorld.open();
        Peer server = peer(options -> options.listen("/ip4/127.0.0.1/udp/0/webrtc-direct"));

        assertEchoes(connect(server), 300_000);
    }
}
