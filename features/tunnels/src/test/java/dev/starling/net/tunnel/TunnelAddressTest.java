package dev.starling.net.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.SocketPaths;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The forms in which users name the local end of a tunnel. */
@NullMarked
class TunnelAddressTest {
    @ParameterizedTest
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the expected paths are those of Unix")
    @CsvSource({
        "22, 127.0.0.1:22, true",
        "3000/tcp, 127.0.0.1:3000, true",
        "localhost:3000/, localhost:3000, true",
        "[::1]:3000/TCP, [::1]:3000, true",
        ":8080, 127.0.0.1:8080, true",
        "localhost:80, localhost:80, true",
        "[::1]:22, [::1]:22, true",
        "0.0.0.0:0, 0.0.0.0:0, false",
        "nas.lan:445, nas.lan:445, false",
        "/ip4/127.0.0.1/tcp/22, 127.0.0.1:22, true",
        "unix:/run/app.sock, unix:/run/app.sock, true",
        "unix:///run/app.sock, unix:/run/app.sock, true",
        "53/udp, 127.0.0.1:53/udp, true",
        "[::1]:53/UDP, [::1]:53/udp, true",
        "/dns/nas/udp/53, nas:53/udp, false",
        "/unix/run/app.sock, unix:/run/app.sock, true",
        "/run/app.sock, unix:/run/app.sock, true"
    })
    void each_form_has_one_canonical_text(String text, String canonical, boolean local) {
        TunnelAddress address = TunnelAddress.parse(text);
        assertThat(address).hasToString(canonical).isEqualTo(TunnelAddress.parse(canonical));
        assertThat(address.isLocal()).isEqualTo(local);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, it has no port",
        "70000, from 0 to 65535",
        "host:70000, the host or the port is invalid",
        "http://localhost:80, only the host and the port",
        "unix:, it has no path",
        "udp/53, as HOST:PORT/udp",
        "localhost:3000/admin, only the host and the port",
        "//localhost:3000, only the host and the port",
        "example.org/app, only the host and the port",
        "192.0.2.7/22, only the host and the port",
        "tcp/3000, only the host and the port",
        "/udp, it has no port",
        "/tcp, it has no port",
        "127.0.0.1:/udp, it has no port",
        "nas/, it has no port",
        "8000-8010/udp, exactly one port",
        "nas:8000-8010, exactly one port",
        "'80,443/tcp', exactly one port",
        "8080:80, exactly one port",
        "udp:53, write 53/udp",
        "TCP:22, write 22",
        "nas:domain/udp, as HOST:PORT/udp",
        "dns/udp, as HOST:PORT/udp",
        "53 /udp, as HOST:PORT/udp",
        "nas/22, only the host and the port",
        "/8080, only the host and the port",
        "*:80, the host or the port is invalid",
        "$HOST:80, the host or the port is invalid",
        "fuß.example:80, xn--",
        "unix:$XDG_RUNTIME_DIR/app.sock, variables are not expanded",
        "unix:@app, abstract sockets",
        "/ip4/127.0.0.1/tcp/80/ws, not a plain TCP address"
    })
    void an_invalid_address_is_refused_with_its_reason(String text, String reason) {
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> TunnelAddress.parse(text))
                .withMessageContaining(text)
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"./3000/tcp", "../app", "run/app", "example.org/app.sock", "unix:3000/tcp"})
    void a_relative_path_stays_a_unix_socket(String text) {
        assertThat(TunnelAddress.parse(text).path()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"unix:~/app.sock", "~/app.sock", "unix://~//app.sock"})
    void a_tilde_means_the_home_folder(String text) {
        assertThat(TunnelAddress.parse(text).path())
                .isEqualTo(HomeFolder.of(System.getenv()).map(home -> home.resolve("app.sock")));
    }

    @Test
    void a_folder_is_not_a_socket(@TempDir Path top) throws IOException {
        Files.createDirectory(top.resolve("run"));
        assertThatThrownBy(() -> TunnelAddress.parse("unix:run", top)).hasMessageContaining("it is a folder");
    }

    @Test
    void only_a_port_without_a_host_stands_for_both_loopback_addresses() throws IOException {
        assertThat(TunnelAddress.parse("5173").resolve())
                .containsExactly(new InetSocketAddress("127.0.0.1", 5173), new InetSocketAddress("::1", 5173));
        assertThat(TunnelAddress.parse("127.0.0.1:5173").resolve()).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "links need a privilege")
    void a_socket_with_a_long_path_is_reached_unless_its_own_name_is_too_long(@TempDir Path top) throws IOException {
        Path folder = Files.createDirectory(top.resolve("x".repeat(120)));
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            SocketPaths.use(folder.resolve("app.sock"), server::bind);
            try (SocketChannel client = LocalSockets.connect(TunnelAddress.parse("unix:app.sock", folder))) {
                assertThat(client.isConnected()).isTrue();
            }
        }
        assertThatThrownBy(() -> TunnelAddress.parse("unix:" + folder)).hasMessageContaining("too long");
    }
}
