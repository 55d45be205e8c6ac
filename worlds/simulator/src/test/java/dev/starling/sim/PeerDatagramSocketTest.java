package dev.starling.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.testing.accounts.StillUses;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerDatagramSocketTest {
    private static final String PROTOCOL = "/game/1";
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final String QUIC = "/ip4/0.0.0.0/udp/4001/quic-v1";
    private static final Duration SOON = ofSeconds(20);
    private static final long LATENCY_MS = 20;

    private final SimulatedWorld world = SimulatedWorld.seeded(5).latency(ofMillis(LATENCY_MS), ofMillis(LATENCY_MS));

    /** The time from sending to receiving of each datagram, in milliseconds. */
    private final List<Long> delays = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer publicPeer(String address) {
        return world.peer(options -> options.srp(false).listen(address));
    }

    private Peer relay() {
        return world.peer(options -> options.srp(false)
                .listen(TCP)
                .listen(QUIC)
                .protocol(new RelayService(RelayLimits.DEFAULT.circuit(CircuitLimit.NONE))));
    }

    private Peer behind(NatKind nat, Peer relay) {
        Peer peer = world.nextNat(nat).peer(options -> {
            options.srp(false);
            relay.addresses().forEach(address -> options.bootstrap(address.toString()));
        });
        world.run(ofSeconds(3));
        return peer;
    }

    private PeerDatagramSocket connected(Peer client, Peer server) {
        client.connect(server.addresses(), SOON);
        PeerDatagramSocket socket = PeerDatagramSocket.bind(client, PROTOCOL);
        socket.connect(server.peerId(), SOON);
        return socket;
    }

    private Peer measuring(Peer peer) {
        PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, PROTOCOL);
        world.spawn("receiver", () -> {
            try {
                while (true) {
                    long sentMs = ByteBuffer.wrap(socket.receive().payload()).getLong();
                    delays.add(world.elapsed().toMillis() - sentMs);
                }
            } catch (PeerException e) {
                assertThat(e.code()).isEqualTo(Code.CLOSED);
            }
        });
        return peer;
    }

    private void send(PeerDatagramSocket socket, Peer to, int count, int bytes, Duration interval) {
        for (int i = 0; i < count; i++) {
            socket.send(
                    to.peerId(),
                    ByteBuffer.allocate(bytes)
                            .putLong(world.elapsed().toMillis())
                            .array());
            world.run(interval);
        }
    }

    private static long count(Peer peer, String prefix) {
        return peer.status().counters().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("host.datagram-" + prefix))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private static Code failureOf(Runnable call) {
        return catchThrowableOfType(PeerException.class, call::run).code();
    }

    @Test
    void a_frame_that_arrives_after_its_flow_has_closed_is_counted() {
        Peer server = publicPeer(QUIC);
        PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL);
        PeerDatagramSocket socket = connected(publicPeer(QUIC), server);
        send(socket, server, 1, 64, ofMillis(LATENCY_MS / 2));
        receiver.close();
        world.run(ofSeconds(1));
        assertThat(count(server, "dropped-unknown-flow")).isEqualTo(1);
    }

    private static ByteBudget budget(Peer peer) {
        return InternalHost.of(ProtocolHost.of(peer)).budgets().get(HeapBudgets.Use.DATAGRAMS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"incomplete", "overflow"})
    void without_memory_large_datagrams_are_dropped_and_small_ones_still_pass(String reason) {
        Peer server = measuring(publicPeer(QUIC));
        Peer client = publicPeer(QUIC);
        PeerDatagramSocket socket = connected(client, server);
        Peer exhausted = reason.equals("incomplete") ? server : client;
        try (ByteBudget.Lease others = budget(exhausted).lease()) {
            assertThat(others.resize(budget(exhausted).limitBytes())).isTrue();
            send(socket, server, 1, 20_000, ofSeconds(1));
            assertThat(count(exhausted, "dropped-" + reason)).isPositive();
            assertThat(delays).isEmpty();
            send(socket, server, 1, 1000, ofSeconds(1));
            assertThat(delays).hasSize(1);
        }
        send(socket, server, 1, 20_000, ofSeconds(1));
        assertThat(delays).hasSize(2);
        assertThat(budget(exhausted).usedBytes()).isZero();
    }

    @Test
    void closing_a_socket_returns_its_memory() {
        Peer server = measuring(publicPeer(QUIC));
        Peer client = publicPeer(QUIC);
        PeerDatagramSocket socket = connected(client, server);
        socket.send(server.peerId(), new byte[60_000]);
        assertThat(budget(client).usedBytes()).isPositive();
        socket.close();
        assertThat(budget(client).usedBytes()).isZero();
        world.run(ofSeconds(1));
        assertThat(budget(client).usedBytes()).isZero();
    }

    @Test
    void datagrams_begin_on_the_relay_and_move_to_the_direct_path_without_a_loss() {
        Peer relay = relay();
        Peer server = measuring(behind(NatKind.PRC, relay));
        Peer client = behind(NatKind.PRC, relay);
        world.host(client).blockTo(world.host(server), ofSeconds(1));
        PeerDatagramSocket socket = PeerDatagramSocket.bind(client, PROTOCOL);
        assertThat(socket.connect(server.peerId(), SOON).relayed()).isTrue();

        send(socket, server, 300, 64, ofMillis(16));
        world.run(ofSeconds(1));
        assertThat(socket.connection(server.peerId()).orElseThrow().remoteAddress())
                .matches(address -> address.has(MultiaddrProtocol.QUIC_V1))
                .matches(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT));
        assertThat(delays).hasSize(300).startsWith(2 * LATENCY_MS).endsWith(LATENCY_MS);
    }

    @Test
    void sending_to_an_id_is_enough_and_accounts_for_what_expired_during_the_dial() {
        Peer relay = relay();
        Peer server = measuring(behind(NatKind.SYM, relay));
        PeerDatagramSocket socket = PeerDatagramSocket.bind(behind(NatKind.SYM, relay), PROTOCOL);
        send(socket, server, 100, 64, ofMillis(16));
        world.run(ofSeconds(1));
        assertThat(delays).hasSizeGreaterThan(70).hasSize(100 - (int) socket.dropped());
    }

    @Test
    @StillUses(
            accounts = {StillUses.OPEN_STREAM, StillUses.UNREAD_DATA, StillUses.BLOCKED_WRITE, "internal.quic.stream."},
            reason = "the download has no end")
    void datagrams_leave_a_connection_that_a_download_fills_for_a_second_one_through_the_same_nats() {
        world.bandwidth(8_000_000, 64_000);
        Peer relay = relay();
        Peer server = measuring(behind(NatKind.PRC, relay));
        server.handle("/download", stream -> {
            while (true) {
                stream.write(new byte[64 << 10]);
            }
        });
        Peer client = behind(NatKind.PRC, relay);
        PeerDatagramSocket socket = PeerDatagramSocket.bind(client, PROTOCOL);
        send(socket, server, 100, 64, ofMillis(50));
        Connection loaded = socket.connection(server.peerId()).orElseThrow();
        Stream download = loaded.open("/download");
        for (int i = 0; i < 100; i++) {
            download.readExactly(40_000);
            send(socket, server, 1, 64, Duration.ZERO);
        }
        assertThat(socket.connection(server.peerId()).orElseThrow())
                .matches(second -> second.number() != loaded.number())
                .matches(second -> second.remoteAddress().equals(loaded.remoteAddress()));
        assertThat(client.connections())
                .filteredOn(one -> one.remoteAddress().equals(loaded.remoteAddress()))
                .hasSizeBetween(2, 3);
    }

    @Test
    void over_quic_a_lost_packet_delays_no_other_datagram() {
        world.loss(0.05);
        Peer server = measuring(publicPeer(QUIC));
        send(connected(publicPeer(QUIC), server), server, 1000, 64, ofMillis(16));
        assertThat(delays).hasSizeBetween(900, 980).containsOnly(LATENCY_MS);
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void what_has_waited_during_an_outage_is_dropped_and_not_delivered_late(String transport) {
        Peer client = publicPeer(transport);
        Peer server = measuring(publicPeer(transport));
        PeerDatagramSocket socket = connected(client, server);
        world.host(client).disconnect(ofSeconds(3));
        send(socket, server, 500, 64, ofMillis(20));
        world.run(ofSeconds(1));
        assertThat(delays).hasSizeBetween(250, 380).allMatch(delay -> delay <= LATENCY_MS + 510);
        if (transport.equals(TCP)) {
            assertThat(count(client, "dropped") + count(server, "dropped")).isEqualTo(500 - delays.size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void a_sender_at_five_times_the_path_rate_still_gets_most_of_that_rate_in_time(String transport) {
        world.bandwidth(1_600_000, 64_000);
        Peer client = publicPeer(transport);
        Peer server = measuring(publicPeer(transport));
        send(connected(client, server), server, 10_000, 1000, ofMillis(1));
        world.run(ofSeconds(2));
        assertThat(delays).hasSizeBetween(1500, 2100).allMatch(delay -> delay <= LATENCY_MS + 520);
        assertThat(count(client, "dropped") + count(server, "dropped")).isEqualTo(10_000 - delays.size());
    }

    @Test
    void a_datagram_expires_while_the_application_does_not_receive() {
        Peer server = publicPeer(QUIC);
        PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL, ofMillis(100));
        PeerDatagramSocket socket = connected(publicPeer(QUIC), server);
        socket.send(server.peerId(), new byte[] {1});
        world.run(ofMillis(80));
        socket.send(server.peerId(), new byte[] {2});
        world.run(ofMillis(80));
        assertThat(receiver.receive().payload()).containsExactly(2);
        assertThat(count(server, "dropped-late")).isEqualTo(1).isEqualTo(receiver.dropped());
    }

    @Test
    void datagrams_arrive_again_soon_after_the_sender_has_slept() {
        Peer client = publicPeer(QUIC);
        Peer server = measuring(publicPeer(QUIC));
        PeerDatagramSocket socket = connected(client, server);
        world.run(ofSeconds(1));
        world.host(client).suspend(ofSeconds(5));
        world.run(ofSeconds(15));
        send(socket, server, 100, 64, ofMillis(20));
        assertThat(delays).hasSizeGreaterThan(90);
    }

    @Test
    void an_idle_flow_closes_and_the_next_datagram_opens_another() {
        Peer client = publicPeer(QUIC);
        Peer server = measuring(publicPeer(QUIC));
        PeerDatagramSocket socket = connected(client, server);
        world.run(ofMinutes(3));
        assertThat(socket.connection(server.peerId())).isEmpty();
        assertThat(client.connections()).allMatch(connection -> connection.streamCount() == 0);
        send(socket, server, 1, 64, ofSeconds(1));
        assertThat(delays).hasSize(1);
    }

    @Test
    void only_allowed_peers_are_heard_and_a_new_rule_applies_to_open_flows() {
        Peer client = publicPeer(QUIC);
        Peer server = publicPeer(QUIC);
        PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL).allow(client.peerId()::equals);
        assertThat(failureOf(() -> connected(publicPeer(QUIC), server))).isEqualTo(Code.RESET);

        PeerDatagramSocket socket = connected(client, server);
        socket.send(server.peerId(), new byte[0]);
        assertThat(receiver.receive(SOON)).map(Datagram::sender).contains(client.peerId());
        receiver.allow(any -> false);
        socket.send(server.peerId(), new byte[0]);
        assertThat(receiver.receive(SOON)).isEmpty();
        assertThat(count(server, "dropped-refused")).isEqualTo(1);
    }

    @Test
    void closing_sends_the_last_datagram_wakes_the_receiver_and_frees_the_protocol() {
        Peer client = publicPeer(TCP);
        Peer server = measuring(publicPeer(TCP));
        PeerDatagramSocket socket = connected(client, server);
        world.spawn("closer", () -> {
            socket.send(server.peerId(), new byte[8]);
            socket.close();
        });
        assertThat(failureOf(socket::receive)).isEqualTo(Code.CLOSED);
        assertThat(failureOf(() -> socket.send(server.peerId(), new byte[8]))).isEqualTo(Code.CLOSED);
        world.run(ofSeconds(1));
        assertThat(delays).hasSize(1);

        PeerDatagramSocket next = connected(client, server);
        client.close();
        assertThat(failureOf(next::receive)).isEqualTo(Code.CLOSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void datagrams_that_wait_while_the_receiver_sleeps_are_dropped(String address) {
        Peer server = measuring(publicPeer(address));
        PeerDatagramSocket socket = connected(publicPeer(address), server);
        send(socket, server, 10, 8, ofMillis(100));
        world.host(server).suspend(ofSeconds(8));
        send(socket, server, 150, 8, ofMillis(100));
        assertThat(delays).hasSizeGreaterThan(40).allMatch(delay -> delay <= 600 + LATENCY_MS);
    }

    @Test
    void datagrams_in_the_receive_queue_expire_while_the_receiver_sleeps() {
        Peer server = publicPeer(QUIC);
        PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL);
        send(connected(publicPeer(QUIC), server), server, 1, 8, ofMillis(100));
        world.host(server).suspend(ofSeconds(5));
        world.run(ofMillis(5100));
        assertThat(receiver.receive(Duration.ZERO)).isEmpty();
        assertThat(receiver.dropped()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, -400})
    void a_change_of_the_wall_clock_costs_only_a_moment_of_datagrams(int days) {
        Peer server = measuring(publicPeer(QUIC));
        PeerDatagramSocket socket = connected(publicPeer(QUIC), server);
        send(socket, server, 10, 8, ofMillis(100));
        world.host(server).shiftClock(Duration.ofDays(days));
        send(socket, server, 20, 8, ofMillis(100));
        assertThat(delays).hasSizeGreaterThanOrEqualTo(27);
    }

    @Test
    @StillUses(accounts = "internal.libp2p.datagram.DatagramQueue", reason = "only one datagram is read")
    void datagrams_resume_soon_after_an_outage_that_outlasts_the_connection() {
        try (SimulatedWorld network = SimulatedWorld.seeded(7)) {
            Peer server = network.peer(options -> options.srp(false).listen(QUIC));
            Peer client = network.peer(options -> options.srp(false).listen(QUIC));
            client.connect(server.addresses(), SOON);
            PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL);
            PeerDatagramSocket socket = PeerDatagramSocket.bind(client, PROTOCOL);
            // The outage lasts from 6 s to 34 s, and the last datagram is sent 3 s later.
            for (int tenths = 0; tenths < 370; tenths++) {
                if (tenths == 60) {
                    network.host(server).disconnect(ofSeconds(28));
                }
                socket.send(server.peerId(), new byte[1]);
                network.run(ofMillis(100));
            }
            assertThat(receiver.receive(Duration.ZERO)).isPresent();
        }
    }

    @Test
    void mistakes_have_their_own_errors() {
        Peer peer = publicPeer(TCP);
        PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, PROTOCOL);
        assertThat(failureOf(() -> PeerDatagramSocket.bind(peer, PROTOCOL))).isEqualTo(Code.UNSUPPORTED);
        assertThat(failureOf(() -> PeerDatagramSocket.bind(peer, ""))).isEqualTo(Code.PROTOCOL);
        assertThat(failureOf(() -> socket.send(peer.peerId(), new byte[1]))).isEqualTo(Code.BAD_ADDRESS);
        assertThat(failureOf(() -> socket.connect(world.newIdentity().peerId(), SOON)))
                .isEqualTo(Code.UNREACHABLE);
        assertThatIllegalArgumentException().isThrownBy(() -> PeerDatagramSocket.bind(peer, "/other", Duration.ZERO));
    }
}
