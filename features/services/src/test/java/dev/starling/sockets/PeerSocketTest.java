package dev.starling.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.services.TwoPeers;
import dev.starling.peer.Pending;
import dev.starling.testing.accounts.StillUses;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@StillUses(accounts = StillUses.OPEN_STREAM, reason = "the sockets of the fixture stay open")
class PeerSocketTest extends TwoPeers {
    private static final InetSocketAddress ANY = InetSocketAddress.createUnresolved("ignored.invalid", 80);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final PeerSocketFactory sockets = PeerSocketFactory.of(client, server.peerId(), "/x/test");
    private final PeerServerSocketFactory listeners =
            PeerServerSocketFactory.of(server, "/x/test", client.peerId()::equals);
    private ServerSocket listener;
    private Socket near;
    private Socket far;

    @BeforeEach
    void connect() throws IOException {
        listener = listeners.createServerSocket(0, 2);
        near = sockets.createSocket("ignored.invalid", 80);
        far = listener.accept();
    }

    private static void assertClosed(Pending<Object> call) {
        assertThat(call.await(SECOND).orElseThrow())
                .isInstanceOf(SocketException.class)
                .asString()
                .endsWith("Socket closed");
    }

    @Test
    void the_server_can_speak_first_and_each_direction_ends_separately() throws IOException {
        far.getOutputStream().write(new byte[] {1, 2, 3});
        far.shutdownOutput();
        assertThat(near.getInputStream().read()).isOne();
        assertThat(near.getInputStream().available()).isEqualTo(2);
        assertThat(near.getInputStream().readAllBytes()).containsExactly(2, 3);
        assertThatThrownBy(() -> far.getOutputStream().write(1)).isInstanceOf(SocketException.class);
        near.getOutputStream().write(4);
        near.close();
        assertThat(far.getInputStream().readAllBytes()).containsExactly(4);
    }

    @Test
    void a_server_can_respond_long_after_its_input_has_ended() throws IOException {
        far.shutdownInput();
        near.shutdownOutput();
        world.sleep(Duration.ofMinutes(5));
        assertThat(far.getInputStream().read()).isEqualTo(-1);
        far.getOutputStream().write(7);
        assertThat(near.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void addresses_name_the_peers_and_never_look_local() throws IOException {
        assertThat(PeerSocketAddress.peerIdOf(far.getRemoteSocketAddress())).contains(client.peerId());
        assertThat(PeerSocketAddress.peerIdOf(near.getRemoteSocketAddress())).contains(server.peerId());
        assertThat(far.getInetAddress().getHostAddress()).startsWith("100:0:0:0:");
        assertThat(far.getInetAddress()).isEqualTo(near.getLocalAddress()).isNotEqualTo(near.getInetAddress());
        assertThat(near.getPort()).isEqualTo(80);
        assertThat(listener.getLocalPort()).isPositive();
        assertThat(PeerSocketAddress.peerIdOf(InetSocketAddress.createUnresolved("" + client.peerId(), 1)))
                .isEmpty();
        sockets.createSocket("", 80);
        assertThat(listener.accept().getRemoteSocketAddress()).isNotEqualTo(far.getRemoteSocketAddress());
    }

    @Test
    @StillUses(accounts = "sockets.StreamServerSocket queue", reason = "the socket is never accepted")
    void an_unconnected_socket_takes_options_and_connects_once() throws IOException {
        Socket socket = sockets.createSocket();
        socket.setKeepAlive(true);
        assertThat(socket.getOption(StandardSocketOptions.SO_KEEPALIVE)).isTrue();
        assertThat(socket.isConnected()).isFalse();
        assertThatThrownBy(socket::getInputStream).hasMessage("Socket is not connected");
        socket.connect(ANY, 1000);
        assertThat(socket.isConnected() && socket.isBound()).isTrue();
        assertThatThrownBy(() -> socket.connect(ANY)).hasMessage("Already connected");
    }

    @Test
    void a_read_timeout_leaves_the_socket_usable_and_does_not_affect_a_blocked_write() throws IOException {
        byte[] data = randomBytes(700_000);
        near.setSoTimeout(1);
        Pending<Object> written = spawn(() -> {
            near.getOutputStream().write(data);
            return "written";
        });
        assertThatThrownBy(() -> near.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        assertThat(written.await(Duration.ofMinutes(1)))
                .as("the server does not read")
                .isEmpty();
        assertThat(far.getInputStream().readNBytes(data.length)).isEqualTo(data);
        assertThat(written.await(SECOND)).contains("written");
        far.getOutputStream().write(7);
        near.setSoTimeout(1000);
        assertThat(near.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void close_wakes_a_blocked_read_write_accept_and_connect() throws IOException {
        world.partition(List.of(List.of(client), List.of(server)));
        Socket connecting = sockets.createSocket();
        List<Pending<Object>> calls = List.of(
                spawn(() -> near.getInputStream().read()),
                spawn(listener::accept),
                spawn(() -> {
                    near.getOutputStream().write(new byte[2_000_000]);
                    return "written";
                }),
                spawn(() -> {
                    connecting.connect(ANY);
                    return "connected";
                }));
        world.sleep(SECOND);
        assertThat(calls).noneMatch(Pending::isDone);
        near.close();
        listener.close();
        connecting.close();
        calls.forEach(PeerSocketTest::assertClosed);
    }

    @Test
    void closing_the_peer_wakes_accept_and_read() {
        Pending<Object> accept = spawn(listener::accept);
        Pending<Object> read = spawn(() -> far.getInputStream().read());
        world.sleep(SECOND);
        server.close();
        assertClosed(accept);
        assertThat(read.await(SECOND).orElseThrow()).isInstanceOf(SocketException.class);
    }

    @Test
    void a_reset_is_an_exception_and_not_an_end() throws IOException {
        far.setSoLinger(true, 0);
        far.close();
        assertThatThrownBy(() -> near.getInputStream().read()).hasMessageStartingWith("Connection reset");
        assertThatThrownBy(() -> near.getOutputStream().write(1)).isInstanceOf(SocketException.class);
    }

    @Test
    void a_lost_connection_is_an_exception_and_not_an_end() {
        client.ban(server.peerId(), SECOND);
        assertThatThrownBy(() -> far.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void a_peer_that_is_not_allowed_is_reset_and_never_accepted() throws IOException {
        PeerSocketFactory other = PeerSocketFactory.of(world.peer(options -> options.srp(false)), address, "/x/test");
        assertThatThrownBy(() -> other.createSocket("", 1).getInputStream().read())
                .isInstanceOf(SocketException.class);
        listener.setSoTimeout(1000);
        assertThatThrownBy(listener::accept).isInstanceOf(SocketTimeoutException.class);
        assertThat(counted("socket-denied")).isOne();
    }

    @Test
    void the_backlog_is_bounded_and_only_accepted_sockets_outlive_the_listener() throws IOException {
        Socket waiting = sockets.createSocket("", 1);
        sockets.createSocket("", 1);
        assertThatThrownBy(() -> sockets.createSocket("", 1).getInputStream().read())
                .isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> listeners.createServerSocket(0)).isInstanceOf(BindException.class);
        listener.close();
        assertThatThrownBy(() -> waiting.getInputStream().read()).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> sockets.createSocket("", 1))
                .isInstanceOf(ConnectException.class)
                .hasMessageEndingWith("does not support /x/test");
        assertThat(counted("socket-not-accepted")).isEqualTo(3);
        near.getOutputStream().write(7);
        assertThat(far.getInputStream().read()).isEqualTo(7);
        assertThat(listeners.createServerSocket(0).isBound()).isTrue();
    }

    @Test
    void connect_times_out_and_closes_the_socket() throws IOException {
        world.partition(List.of(List.of(client), List.of(server)));
        Socket socket = sockets.createSocket();
        Duration start = world.elapsed();
        assertThatThrownBy(() -> socket.connect(ANY, 1000)).isInstanceOf(SocketTimeoutException.class);
        assertThat(world.elapsed().minus(start)).isEqualTo(SECOND);
        assertThat(socket.isClosed()).isTrue();
    }

    @Test
    void no_inherited_method_can_reach_a_real_socket() {
        for (Class<?> type : List.of(StreamSocket.class, StreamServerSocket.class)) {
            assertThat(Stream.of(type.getMethods())
                            .filter(method ->
                                    method.getDeclaringClass().getPackageName().equals("java.net"))
                            .filter(method -> !Modifier.isStatic(method.getModifiers()))
                            .map(Method::getName))
                    .containsExactlyInAnyOrder("getChannel", "setPerformancePreferences");
        }
    }
}
