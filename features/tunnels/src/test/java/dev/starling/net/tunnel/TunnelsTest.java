package dev.starling.net.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tunnels between two peers on loopback. The test plays both the client program and the target server. */
@NullMarked
@Tag("system")
class TunnelsTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final TunnelAddress ANY_PORT = TunnelAddress.parse("127.0.0.1:0");

    private final RealWorld world = RealWorld.open();
    private final Peer server = listening(world.newIdentity(), "/ip4/127.0.0.1/tcp/0");
    private final Peer client = world.peer(options -> Tunnels.allowManyConnections(options.srp(false)));
    private final List<TunnelEvent> serverEvents = new CopyOnWriteArrayList<>();
    private final List<TunnelEvent> clientEvents = new CopyOnWriteArrayList<>();
    private final ServerSocket target = new ServerSocket(0, 2048, InetAddress.getLoopbackAddress());
    private final TunnelAddress targetAddress = TunnelAddress.tcp("127.0.0.1", target.getLocalPort());
    private final List<Socket> sockets = new ArrayList<>();
    private final Exposure exposure =
            Tunnels.on(server).onEvent(serverEvents::add).expose("app", targetAddress, client.peerId()::equals);
    private final Forwarding forwarding =
            Tunnels.on(client).onEvent(clientEvents::add).forward(Ticket.of(server), "app", ANY_PORT);

    TunnelsTest() throws IOException {
        target.setSoTimeout(TIMEOUT_MS);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        target.close();
        world.close();
    }

    private Peer listening(Identity identity, String address) {
        return world.peer(
                identity,
                options -> Tunnels.allowManyConnections(options.srp(false).listen(address)));
    }

    private Socket kept(Socket socket) throws IOException {
        socket.setSoTimeout(TIMEOUT_MS);
        sockets.add(socket);
        return socket;
    }

    private Socket dial(Forwarding through) throws IOException {
        return kept(new Socket(
                InetAddress.getLoopbackAddress(), through.localAddress().port()));
    }

    private Socket accept() throws IOException {
        return kept(target.accept());
    }

    private static void passOneByte(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(7);
        assertThat(to.getInputStream().read()).isEqualTo(7);
    }

    private static void assertReset(Socket socket) {
        assertThatExceptionOfType(SocketException.class)
                .isThrownBy(() -> socket.getInputStream().readAllBytes())
                .withMessageContaining("reset");
    }

    @Test
    void a_server_can_speak_first_and_learns_the_caller() throws IOException {
        Socket near = dial(forwarding);
        Socket far = accept();
        passOneByte(far, near);
        assertThat(exposure.callerAt(far.getRemoteSocketAddress())).contains(client.peerId());
        assertThat(exposure.callerAt(new InetSocketAddress("127.0.0.2", far.getPort())))
                .isEmpty();
    }

    @Test
    void a_client_that_has_half_closed_still_receives_the_whole_response() throws IOException {
        byte[] response = new byte[3 << 20];
        new Random(1).nextBytes(response);
        Socket near = dial(forwarding);
        near.getOutputStream().write("request".getBytes(UTF_8));
        near.shutdownOutput();
        Socket far = accept();
        assertThat(far.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("request");
        Thread.startVirtualThread(() -> {
            try (far) {
                far.getOutputStream().write(response);
            } catch (IOException e) {
                // The comparison below fails.
            }
        });
        assertThat(near.getInputStream().readAllBytes()).isEqualTo(response);
        Eventually.passes(() -> assertThat(clientEvents)
                .anyMatch(event -> event.kind() == TunnelEvent.Kind.CLOSED
                        && event.sentBytes() == 7
                        && event.receivedBytes() == response.length));
    }

    @Test
    void a_server_that_has_half_closed_still_receives() throws IOException {
        Socket near = dial(forwarding);
        Socket far = accept();
        far.shutdownOutput();
        assertThat(near.getInputStream().read()).isEqualTo(-1);
        passOneByte(near, far);
    }

    @Test
    void a_reset_at_one_end_is_a_reset_at_the_other() throws IOException {
        for (boolean byClient : new boolean[] {true, false}) {
            Socket near = dial(forwarding);
            Socket far = accept();
            passOneByte(near, far);
            (byClient ? near : far).setSoLinger(true, 0);
            (byClient ? near : far).close();
            assertReset(byClient ? far : near);
        }
    }

    @Test
    void a_client_that_leaves_during_a_download_stops_the_server() throws IOException {
        Socket near = dial(forwarding);
        Socket far = accept();
        passOneByte(far, near);
        near.close();
        assertThatExceptionOfType(SocketException.class).isThrownBy(() -> {
            for (int block = 0; block < 10_000; block++) {
                far.getOutputStream().write(new byte[1 << 16]);
            }
        });
    }

    @Test
    void closing_either_peer_resets_both_ends_and_a_restarted_server_takes_new_connections() throws IOException {
        Socket near = dial(forwarding);
        Socket far = accept();
        passOneByte(near, far);
        String address =
                server.addresses().getFirst().withoutPeerId().orElseThrow().toString();
        server.close();
        assertReset(near);
        assertReset(far);

        Tunnels.on(listening(server.identity(), address)).expose("app", targetAddress, any -> true);
        Socket nearAgain = dial(forwarding);
        Socket farAgain = accept();
        passOneByte(nearAgain, farAgain);
        client.close();
        assertReset(nearAgain);
        assertReset(farAgain);
    }

    @Test
    void a_connection_that_has_fallen_silent_is_replaced_for_the_next_local_connection() throws IOException {
        AtomicBoolean frozen = new AtomicBoolean();
        ServerSocket proxy = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
        int serverPort = server.addresses().getFirst().endpoint().orElseThrow().port();
        try (proxy) {
            RemoteService service = Tunnels.on(client)
                    .service(
                            Multiaddr.parse("/ip4/127.0.0.1/tcp/" + proxy.getLocalPort() + "/p2p/" + server.peerId()),
                            "app");
            Thread.startVirtualThread(() -> {
                relay(proxy, serverPort, frozen);
                relay(proxy, serverPort, new AtomicBoolean());
            });
            long first = service.connect().number();
            frozen.set(true);
            Eventually.holds(() -> service.connect().number() != first);
            passOneByte(dial(Tunnels.on(client).forward(service, ANY_PORT)), accept());
        }
    }

    /** Passes one connection on to a port, and discards its data once it is frozen. */
    private static void relay(ServerSocket proxy, int port, AtomicBoolean frozen) {
        try {
            Socket near = proxy.accept();
            Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
            Thread.startVirtualThread(() -> copy(near, far, frozen));
            Thread.startVirtualThread(() -> copy(far, near, frozen));
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to, AtomicBoolean frozen) {
        byte[] block = new byte[4096];
        try (from;
                to) {
            for (int count = from.getInputStream().read(block);
                    count >= 0;
                    count = from.getInputStream().read(block)) {
                to.getOutputStream().write(block, 0, frozen.get() ? 0 : count);
            }
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }

    @Test
    void a_refused_peer_never_reaches_the_target_even_without_an_access_request() throws IOException {
        Peer stranger = world.peer(options -> options.srp(false));
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() ->
                        Tunnels.on(stranger).service(Ticket.of(server), "app").open())
                .withMessageEndingWith("must allow the peer id " + stranger.peerId());
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() ->
                        stranger.open(server.addresses().getFirst(), "/x/app").read());

        Eventually.holds(() -> serverEvents.size() == 2);
        assertThat(serverEvents).map(TunnelEvent::kind).containsOnly(TunnelEvent.Kind.REFUSED);
        assertThat(server.status().counters()).containsEntry("host.tunnel-refused", 2L);
        // The first connection that the target sees is the allowed peer's.
        passOneByte(dial(forwarding), accept());
    }

    @Test
    void only_an_allowed_peer_learns_the_name_of_a_tunnel() {
        Peer friend = world.peer(options -> options.srp(false));
        Peer stranger = world.peer(options -> options.srp(false));
        exposure.allow(friend.peerId()::equals);
        assertThat(protocolsSeenBy(friend)).contains("/x/app");
        assertThat(protocolsSeenBy(stranger)).noneMatch(id -> id.contains("/x/"));
        for (String guess : List.of("app", "other")) {
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> Tunnels.on(stranger)
                            .service(Ticket.of(server), guess)
                            .open())
                    .withMessageContaining("refuses access");
        }
    }

    private List<String> protocolsSeenBy(Peer other) {
        Duration timeout = Duration.ofSeconds(10);
        return other.connect(server.addresses().getFirst(), timeout)
                .identified()
                .await(timeout)
                .orElseThrow()
                .message()
                .protocols();
    }

    @Test
    void withdrawing_a_permission_resets_the_open_connections() throws IOException {
        Socket near = dial(forwarding);
        passOneByte(near, accept());
        exposure.allow(nobody -> false);
        assertReset(near);
        assertReset(dial(forwarding));
    }

    @Test
    void an_unknown_service_and_a_stopped_target_reset_the_connection_and_are_explained() throws IOException {
        assertReset(dial(Tunnels.on(client).forward(Ticket.of(server), "other", ANY_PORT)));
        target.close();
        assertReset(dial(forwarding));
        Eventually.passes(() -> {
            assertThat(clientEvents).anyMatch(event -> event.reason().contains("has no service named other"));
            assertThat(serverEvents).anyMatch(event -> event.reason().contains("cannot connect to the target"));
        });
    }

    @Test
    void a_temporary_peer_uses_the_permission_of_the_identity_that_delegates_to_it() throws IOException {
        Tunnels temporary = Tunnels.on(world.peer(options -> options.srp(false)));
        RemoteService service = temporary.service(Ticket.of(server), "app").onBehalfOf(client.identity(), () -> {
            throw new AssertionError("a Starling server needs no fallback");
        });
        passOneByte(dial(temporary.forward(service, ANY_PORT)), accept());
        assertThat(serverEvents).map(TunnelEvent::peer).containsOnly(client.peerId());
    }

    @Test
    void a_server_without_delegations_is_called_by_the_principal_itself() {
        Peer plain = listening(world.newIdentity(), "/ip4/127.0.0.1/tcp/0");
        plain.handle(
                "/x/who",
                stream -> stream.write(stream.connection().remote().toString().getBytes(UTF_8)));
        RemoteService service = Tunnels.on(world.peer(options -> options.srp(false)))
                .service(Ticket.of(plain), "who")
                .onBehalfOf(client.identity(), () -> client);
        assertThat(service.open().readAll(100))
                .asString(UTF_8)
                .isEqualTo(client.peerId().toString());
    }

    @Test
    void a_starling_that_exposes_nothing_yet_is_no_reason_to_give_up_the_delegation() {
        Peer later = listening(world.newIdentity(), "/ip4/127.0.0.1/tcp/0");
        RemoteService service = Tunnels.on(world.peer(options -> options.srp(false)))
                .service(Ticket.of(later), "app")
                .onBehalfOf(client.identity(), () -> {
                    throw new AssertionError("a Starling server needs no fallback");
                });
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(service::connect)
                .withMessageContaining("no service named app");
        Tunnels.on(later).expose("app", targetAddress, client.peerId()::equals);
        Eventually.passes(() -> assertThatNoException().isThrownBy(service::connect));
    }

    @Test
    void a_listener_that_throws_resets_the_connection() throws IOException {
        Tunnels.on(client).onEvent(event -> {
            throw new PeerException(PeerException.Code.CLOSED, "a bug in the listener");
        });
        assertReset(dial(forwarding));
        Eventually.holds(() -> client.connections().stream().allMatch(connection -> connection.streamCount() == 0));
    }

    @Test
    void a_stalled_reader_holds_up_only_its_own_connection() throws IOException {
        Socket stalled = dial(forwarding);
        Socket source = accept();
        passOneByte(stalled, source);
        AtomicLong written = new AtomicLong();
        Thread writer = Thread.ofPlatform().daemon().start(() -> {
            try {
                while (written.addAndGet(1 << 16) < 1 << 30) {
                    source.getOutputStream().write(new byte[1 << 16]);
                }
            } catch (IOException closedByTheTest) {
                // The test has ended.
            }
        });
        Socket near = dial(forwarding);
        Socket far = accept();
        for (long before = -1; before != written.get(); ) {
            before = written.get();
            for (int round = 0; round < 200; round++) {
                passOneByte(far, near);
            }
        }
        assertThat(writer.isAlive()).as("the source is blocked").isTrue();
        assertThat(written.get()).isLessThan(64 << 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"})
    void more_connections_than_the_default_stream_limit_are_open_at_once(String transport) throws IOException {
        Peer other = listening(world.newIdentity(), transport);
        Exposure many = Tunnels.on(other).expose("app", targetAddress, any -> true);
        Forwarding local = Tunnels.on(client).forward(Ticket.of(other), "app", ANY_PORT);
        for (int count = 0; count < 300; count++) {
            Socket near = dial(local);
            passOneByte(accept(), near);
        }
        assertThat(many.connections()).isEqualTo(300);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file mode that identifies a socket.")
    void unix_sockets_work_at_both_ends_and_an_abandoned_socket_file_is_replaced(@TempDir Path folder)
            throws IOException {
        Path nearPath = folder.resolve("near");
        Path farPath = folder.resolve("far");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(nearPath))
                .close();
        try (ServerSocketChannel unixTarget = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            unixTarget.bind(UnixDomainSocketAddress.of(farPath));
            Tunnels.on(server).expose("unix", TunnelAddress.unix(farPath), any -> true);
            Forwarding unix = Tunnels.on(client).forward(Ticket.of(server), "unix", TunnelAddress.unix(nearPath));
            try (unix;
                    SocketChannel near = SocketChannel.open(UnixDomainSocketAddress.of(nearPath));
                    SocketChannel far = unixTarget.accept()) {
                near.write(ByteBuffer.allocate(5));
                assertThat(far.read(ByteBuffer.allocate(9))).isEqualTo(5);
            }
        }
        assertThat(nearPath).doesNotExist();
    }

    @Test
    void an_ordinary_file_at_the_path_of_a_socket_is_kept(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("notes"), "mine");
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> Tunnels.on(client).forward(Ticket.of(server), "app", TunnelAddress.unix(file)))
                .withMessageContaining("choose another path");
        assertThat(file).hasContent("mine");
    }

    @Test
    void a_connection_above_the_limit_is_reset_with_the_reason() throws IOException {
        RemoteService service = Tunnels.on(client).service(Ticket.of(server), "app");
        Forwarder forwarder = new TcpForwarder(client, service, ANY_PORT, new ConnectionSlots(1), clientEvents::add);
        try (Forwarding limited = new Forwarding(forwarder)) {
            forwarder.start();
            Socket near = dial(limited);
            Socket far = accept();

            assertThatExceptionOfType(SocketException.class)
                    .isThrownBy(() -> dial(limited).getInputStream().read());
            Eventually.holds(
                    () -> clientEvents.stream().anyMatch(event -> event.reason().contains("the limit of 1")));
            assertThat(client.status().counters()).containsEntry("limits.tunnel-connections", 1L);
            passOneByte(near, far);
        }
    }

    @Test
    void a_connection_that_closes_right_after_the_dial_is_replaced() {
        AtomicInteger dials = new AtomicInteger();
        TunnelContext context =
                new TunnelContext(event -> {}, new TunnelStreams(ProtocolHost.of(client), event -> {}), Duration.ZERO);
        RemoteService service = new RemoteService(
                client,
                (from, timeout) -> {
                    Connection connection = Ticket.of(server).connect(from, timeout);
                    if (dials.incrementAndGet() <= 2) {
                        connection.close();
                    }
                    return connection;
                },
                Optional.of(server.peerId()),
                "app",
                context);
        service.open().reset();
        assertThat(dials).hasValueGreaterThan(2);
    }
}
