package dev.starling.internal.sockets.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.tls.Certified;
import dev.starling.internal.http.tls.WebTlsOptions;
import dev.starling.linktesting.Recorder;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.Listening;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WebSockets over TLS, with a certificate made by the JDK's keytool for localhost and 127.0.0.1. */
class TlsLinksTest {
    @TempDir
    static Path folder;

    private static Path both;
    private static Path certificate;
    private static Path key;

    private final Ground ground = new Ground(LinkOptions.DEFAULT);
    private final SocketLinkDriver links = ground.links();

    @BeforeAll
    static void certify() throws IOException, GeneralSecurityException {
        Certified made = Certified.make(folder, "test");
        certificate = made.certificate();
        key = made.key();
        both = made.both();
    }

    @AfterEach
    void end() {
        links.close();
        ground.close();
    }

    private Listening listen(Recorder listener) {
        return links.listen(Multiaddr.parse("/ip4/127.0.0.1/tcp/0/tls/ws"), listener.acceptor());
    }

    private String dialFails(Multiaddr address) {
        AtomicReference<String> why = new AtomicReference<>();
        links.dial(address, new Recorder().acceptor(), (code, reason) -> why.set(code + " " + reason));
        assertThat(Ground.until(() -> why.get() != null)).isTrue();
        return why.get();
    }

    private static Multiaddr at(Listening listening, String rest) {
        int port = listening.addresses().getFirst().endpoint().orElseThrow().port();
        return Multiaddr.parse("/ip4/127.0.0.1/tcp/" + port + rest);
    }

    @Test
    void everything_written_arrives_in_both_directions_and_a_finish_is_one() {
        ground.loops.tls(WebTlsOptions.NONE.certificate(certificate, key).trusted(certificate));
        Recorder listener = new Recorder();
        Recorder dialer = new Recorder();
        Listening listening = listen(listener);
        assertThat(listening.addresses().getFirst().toString()).endsWith("/tls/ws");
        links.dial(at(listening, "/tls/sni/localhost/ws"), dialer.acceptor(), (code, reason) -> {});
        assertThat(Ground.until(() -> listener.isLinked() && dialer.isLinked())).isTrue();
        assertThat(dialer.link().remoteAddress().toString()).endsWith("/tls/ws");
        byte[] data = new byte[1_000_000];
        new Random(7).nextBytes(data);
        dialer.send(data);
        listener.send("and back".getBytes(StandardCharsets.UTF_8));
        dialer.run(Link::finish);
        listener.run(Link::finish);
        assertThat(Ground.until(() -> listener.isClosed() && dialer.isClosed())).isTrue();
        assertThat(listener.bytes()).isEqualTo(data);
        assertThat(dialer.bytes()).isEqualTo("and back".getBytes(StandardCharsets.UTF_8));
        assertThat(listener.code()).isEqualTo("finished");
        assertThat(dialer.code()).isEqualTo("finished");
    }

    @Test
    @Tag("system")
    void a_certificate_that_nobody_trusts_or_for_another_name_is_refused_with_the_reason() {
        ground.loops.tls(WebTlsOptions.NONE.certificate(both, null));
        Listening listening = listen(new Recorder());
        assertThat(dialFails(at(listening, "/tls/ws")))
                .startsWith("tls ")
                .contains("not issued by a trusted authority");
        ground.loops.tls(WebTlsOptions.NONE.certificate(both, null).trusted(certificate));
        assertThat(dialFails(at(listening, "/tls/sni/elsewhere.example/ws"))).contains("for other names");
    }

    @Test
    @Tag("system")
    void a_name_that_cannot_be_one_is_a_failed_dial_and_no_defect() {
        ground.loops.tls(WebTlsOptions.NONE.certificate(both, null).trusted(certificate));
        Listening listening = listen(new Recorder());
        for (String name : List.of("a..b", "x".repeat(70), "my_host")) {
            assertThat(dialFails(at(listening, "/tls/sni/" + name + "/ws")))
                    .as(name)
                    .matches("tls .*|.*server name value is invalid|bad-address .* is not a domain name .*");
        }
    }

    @Test
    @Tag("system")
    void a_listener_without_tls_is_named_as_such() {
        Listening listening = links.listen(Multiaddr.parse("/ip4/127.0.0.1/tcp/0/ws"), new Recorder().acceptor());
        assertThat(dialFails(at(listening, "/wss"))).contains("does not speak TLS");
    }

    /** As multistream-select does when it reads a ClientHello. */
    @Test
    @Tag("system")
    void a_listener_that_closes_at_the_first_bytes_of_tls_may_not_speak_it() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Thread.startVirtualThread(() -> {
                try (Socket socket = server.accept()) {
                    socket.getInputStream().read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            Multiaddr address = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.getLocalPort() + "/tls/ws");
            assertThat(dialFails(address))
                    .contains("before TLS was agreed on", "without TLS the address ends with /ws");
        }
    }

    @Test
    @Tag("system")
    void bytes_that_are_no_tls_end_the_connection_and_are_no_defect() throws IOException {
        ground.loops.tls(WebTlsOptions.NONE.certificate(both, null));
        Listening listening = listen(new Recorder());
        int port = listening.addresses().getFirst().endpoint().orElseThrow().port();
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            ByteArrayOutputStream rest = new ByteArrayOutputStream();
            socket.getInputStream().transferTo(rest);
            assertThat(rest.size()).isLessThan(100);
        }
        assertThat(Ground.until(() -> links.counters().get("ws-upgrades-refused") == 1))
                .isTrue();
    }

    @Test
    @Tag("system")
    void what_is_wrong_with_the_files_is_said_when_listening_begins() throws IOException {
        Path other = Files.writeString(
                folder.resolve("ec.pem"), "-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n");
        assertRefused(WebTlsOptions.NONE, "requires a certificate");
        assertRefused(WebTlsOptions.NONE.certificate(certificate, null), "holds no private key");
        assertRefused(WebTlsOptions.NONE.certificate(certificate, other), "openssl pkcs8 -topk8");
        assertRefused(WebTlsOptions.NONE.certificate(key, key), "holds no certificate, but PRIVATE KEY");
        assertRefused(WebTlsOptions.NONE.certificate(folder.resolve("none.pem"), null), "there is no file");
    }

    private void assertRefused(WebTlsOptions options, String why) {
        ground.loops.tls(options);
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> listen(new Recorder()))
                .withMessageContaining(why);
    }
}
