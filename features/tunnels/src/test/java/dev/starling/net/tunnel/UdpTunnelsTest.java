package dev.starling.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("system")
@Timeout(90)
class UdpTunnelsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final TunnelAddress ANY_PORT = TunnelAddress.parse("127.0.0.1:0/udp");

    private final RealWorld world = RealWorld.open();
    private final List<DatagramSocket> sockets = new ArrayList<>();
    private final List<TunnelEvent> serverEvents = new CopyOnWriteArrayList<>();
    private final List<TunnelEvent> clientEvents = new CopyOnWriteArrayList<>();
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
    private final Peer client = world.peer(options -> options.srp(false));
    private final DatagramSocket target = socket();
    private final TunnelAddress targetAddress = TunnelAddress.udp("127.0.0.1", target.getLocalPort());
    private final Exposure exposure =
            Tunnels.on(server).onEvent(serverEvents::add).expose("dns", targetAddress, client.peerId()::equals);
    private final Forwarding forwarding =
            Tunnels.on(client).onEvent(clientEvents::add).forward(Ticket.of(server), "dns", ANY_PORT);

    UdpTunnelsTest() throws IOException {}

    @AfterEach
    void close() {
        sockets.forEach(DatagramSocket::close);
        world.close();
    }

    private DatagramSocket socket() throws IOException {
        DatagramSocket socket = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));
        socket.setSoTimeout((int) SOON.toMillis());
        sockets.add(socket);
        return socket;
    }

    private static void send(DatagramSocket from, Forwarding to, byte[] payload) throws IOException {
        from.send(new DatagramPacket(
                payload,
                payload.length,
                new InetSocketAddress("127.0.0.1", to.localAddress().port())));
    }

    private static DatagramPacket receive(DatagramSocket at) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
        at.receive(packet);
        return packet;
    }

    /** Sends until a datagram arrives, because on a busy machine the first ones can expire while the tunnel connects. */
    private void awaitOpen(Forwarding through) throws IOException {
        sendUntilReceived(
                socket(),
                new InetSocketAddress("127.0.0.1", through.localAddress().port()),
                target);
    }

    private static void sendUntilReceived(DatagramSocket from, SocketAddress to, DatagramSocket at) throws IOException {
        at.setSoTimeout(5000);
        for (int attempt = 1; ; attempt++) {
            from.send(new DatagramPacket(new byte[1], 1, to));
            try {
                receive(at);
                return;
            } catch (SocketTimeoutException e) {
                assertThat(attempt).as("the attempts").isLessThan(10);
            }
        }
    }

    /** Echoes a datagram at the target, and returns the source that the target has seen. */
    private SocketAddress echo(DatagramSocket from, int bytes) throws IOException {
        byte[] payload = new byte[bytes];
        new Random(bytes).nextBytes(payload);
        send(from, forwarding, payload);
        DatagramPacket request = receive(target);
        target.send(request);
        DatagramPacket response = receive(from);
        assertThat(Arrays.copyOf(response.getData(), response.getLength())).isEqualTo(payload);
        return request.getSocketAddress();
    }

    private static void awaitEvent(List<TunnelEvent> events, String reason) {
        Eventually.holds(
                SOON, () -> events.stream().anyMatch(event -> event.reason().contains(reason)));
    }

    @Test
    void each_client_has_its_own_session_and_datagrams_keep_their_boundaries_at_every_size() throws IOException {
        awaitOpen(forwarding);
        DatagramSocket first = socket();
        SocketAddress session = echo(first, 1);
        assertThat(echo(socket(), 4096)).isNotEqualTo(session);
        assertThat(echo(first, 65_507)).isEqualTo(session);
        assertThat(echo(first, 0)).isEqualTo(session);
        assertThat(exposure.callerAt(session)).contains(client.peerId());
        assertThat(serverEvents).map(TunnelEvent::kind).containsExactly(TunnelEvent.Kind.OPENED);
        assertThat(Tunnels.on(client).usage()).singleElement().satisfies(usage -> {
            assertThat(usage.connections()).isEqualTo(1);
            assertThat(usage.sentBytes()).isGreaterThan(65_507);
        });
    }

    private long lateReports() {
        return Stream.concat(serverEvents.stream(), clientEvents.stream())
                .filter(event -> event.reason().contains("because they were late"))
                .count();
    }

    @Test
    void late_datagrams_are_reported_once() throws IOException {
        awaitOpen(forwarding);
        DatagramSocket from = socket();
        echo(from, 1);
        CompletableFuture<Boolean> stall = new CompletableFuture<>();
        AtomicBoolean stalled = new AtomicBoolean();
        ProtocolHost.of(server)
                .connections()
                .forEach(connection -> connection.loop().execute(() -> {
                    stalled.set(true);
                    stall.join();
                }));
        Eventually.holds(SOON, stalled::get);
        for (int i = 0; i < 5; i++) {
            send(from, forwarding, new byte[1]);
        }
        stall.completeOnTimeout(true, UdpTunnels.MAX_DELAY.toMillis() + 500, TimeUnit.MILLISECONDS)
                .join();
        Eventually.holds(SOON, () -> lateReports() > 0);
        assertThat(lateReports()).as("at most one report on each side").isLessThanOrEqualTo(2);
    }

    @Test
    void new_sessions_replace_the_least_recently_used_ones() throws IOException {
        awaitOpen(forwarding);
        DatagramSocket busy = socket();
        SocketAddress session = echo(busy, 1);
        for (int i = 0; i < UdpTunnels.SESSIONS_PER_CALLER + 10; i++) {
            echo(socket(), 1);
            if (i % 100 == 0) {
                assertThat(echo(busy, 1)).isEqualTo(session);
            }
        }
        assertThat(server.status().counters()).containsEntry("host.tunnel-udp-session-evicted", 12L);
    }

    @Test
    void a_peer_that_is_not_allowed_is_told_so_and_a_delegate_of_an_allowed_one_gets_through() throws IOException {
        Peer other = world.peer(options -> options.srp(false));
        Tunnels tunnels = Tunnels.on(other).onEvent(clientEvents::add);
        send(socket(), tunnels.forward(Ticket.of(server), "dns", ANY_PORT), new byte[1]);
        awaitEvent(clientEvents, "refuses access");
        assertThat(exposure.connections()).isZero();

        Identity principal = client.identity();
        awaitOpen(tunnels.forward(
                tunnels.service(Ticket.of(server), "dns").onBehalfOf(principal, () -> client), ANY_PORT));
        assertThat(exposure.connections()).isEqualTo(1);
    }

    @Test
    void revoking_access_ends_the_sessions_at_once() throws IOException {
        awaitOpen(forwarding);
        exposure.allow(any -> false);
        assertThat(exposure.connections()).isZero();
        send(socket(), forwarding, new byte[1]);
        awaitEvent(clientEvents, "no longer allows");
        assertThat(exposure.connections()).isZero();
    }

    @Test
    void both_sides_report_a_closed_port() throws IOException {
        awaitOpen(forwarding);
        target.close();
        send(socket(), forwarding, new byte[1]);
        awaitEvent(serverEvents, "its port is closed");
        awaitEvent(clientEvents, "cannot reach its target");
    }

    @Test
    void the_tunnel_connects_again_after_the_connection_has_ended() throws IOException {
        awaitOpen(forwarding);
        server.ban(client.peerId(), SOON);
        Eventually.holds(SOON, () -> client.connections().isEmpty());
        server.ban(client.peerId(), Duration.ZERO);
        awaitOpen(forwarding);
        echo(socket(), 100);
    }

    @Test
    void the_tunnel_recovers_if_the_exposing_side_opens_the_next_flow() throws IOException {
        awaitOpen(forwarding);
        DatagramSocket player = socket();
        SocketAddress session = echo(player, 1);
        server.ban(client.peerId(), SOON);
        Eventually.holds(SOON, () -> client.connections().isEmpty());
        server.ban(client.peerId(), Duration.ZERO);
        // The target's datagrams make its peer open a flow before the caller has requested access again.
        Ticket.of(server).connect(client, SOON);
        sendUntilReceived(target, session, player);
        awaitOpen(forwarding);
    }

    @Test
    void the_target_cannot_send_to_a_peer_that_has_lost_its_permission() throws IOException {
        AtomicBoolean allowed = new AtomicBoolean(true);
        exposure.allow(any -> allowed.get());
        awaitOpen(forwarding);
        SocketAddress session = echo(socket(), 1);
        allowed.set(false);
        target.send(new DatagramPacket(new byte[1], 1, session));
        awaitEvent(serverEvents, "no longer allowed");
        assertThat(exposure.connections()).isZero();
    }

    @Test
    void closing_a_tunnel_ends_its_sessions_at_the_other_side() throws IOException {
        awaitOpen(forwarding);
        echo(socket(), 1);
        forwarding.close();
        Eventually.holds(SOON, () -> exposure.connections() == 0);
    }

    @Test
    void a_one_way_stream_lasts_as_long_as_its_caller() throws IOException, InterruptedException {
        Duration timeout = Duration.ofSeconds(3);
        Tunnels.on(server).udp.setSessionTimeout(timeout);
        Tunnels.on(client).udp.setSessionTimeout(timeout);
        awaitOpen(forwarding);
        DatagramSocket viewer = socket();
        DatagramPacket video = new DatagramPacket(new byte[1], 1, echo(viewer, 1));
        long endNs = System.nanoTime() + timeout.plusSeconds(1).toNanos();
        while (System.nanoTime() < endNs) {
            target.send(video);
            receive(viewer);
            Thread.sleep(20);
        }

        // The ban keeps the caller from saying that the session is closed.
        server.ban(client.peerId(), Duration.ofMinutes(5));
        for (int sent = 0; exposure.connections() > 0; sent++) {
            assertThat(sent).as("the datagrams for a caller that is gone").isLessThan(1000);
            target.send(video);
            Thread.sleep(20);
        }
    }

    @Test
    void a_listener_that_throws_does_not_stop_the_tunnel() throws IOException {
        Tunnels.on(server).onEvent(event -> {
            if (event.kind() == TunnelEvent.Kind.OPENED) {
                throw new IllegalStateException("a bug in the listener");
            }
        });
        awaitOpen(forwarding);
        echo(socket(), 100);
    }

    @Test
    void mixing_up_tcp_and_udp_is_explained() throws IOException {
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(Tunnels.on(client).service(Ticket.of(server), "dns")::open)
                .withMessageContaining("is a UDP port");
        Tunnels.on(server).serve("web", stream -> {}, any -> true);
        send(socket(), Tunnels.on(client).forward(Ticket.of(server), "web", ANY_PORT), new byte[1]);
        awaitEvent(clientEvents, "is not a UDP port");
    }

    @Test
    void draining_does_not_wait_for_sessions_and_frees_the_port() throws IOException {
        awaitOpen(forwarding);
        assertThat(client.drain(SOON).cutOff()).isEmpty();
        assertThat(server.drain(SOON).cutOff()).isEmpty();
        Eventually.holds(SOON, () -> forwarding.connections() + exposure.connections() == 0);
        sockets.add(new DatagramSocket(
                new InetSocketAddress("127.0.0.1", forwarding.localAddress().port())));
    }

    @Test
    void a_datagram_reaches_a_target_that_has_restarted_at_its_other_address() throws IOException {
        DatagramSocket stopped = socket();
        int port = stopped.getLocalPort();
        stopped.close();
        Tunnels.on(server).expose("log", TunnelAddress.parse(port + "/udp"), any -> true);
        RemoteService service = Tunnels.on(client).service(Ticket.of(server), "log");
        service.connect();
        Forwarding log = Tunnels.on(client).forward(service, ANY_PORT);
        DatagramSocket caller = socket();
        for (String host : List.of("::1", "127.0.0.1", "::1")) {
            try (DatagramSocket restarted = new DatagramSocket(new InetSocketAddress(host, port))) {
                restarted.setSoTimeout((int) SOON.toMillis());
                for (int length = 1; length <= 3; length++) {
                    send(caller, log, new byte[length]);
                }
                for (int length = 1; length <= 3; length++) {
                    assertThat(receive(restarted).getLength()).isEqualTo(length);
                }
            }
        }
    }
}
