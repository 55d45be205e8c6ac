package dev.starling.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.http.HttpStatusException;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.peer.PeerException;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against a server that gives scripted responses. */
@Tag("system")
class HttpFetcherTest {
    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    private final String authority = "127.0.0.1:" + server.getLocalPort();
    private final Queue<String> responses = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final HttpFetcher client = new HttpFetcher(ProxySettings.NONE);
    private final WebQuestion film = question("http://" + authority + "/film");

    HttpFetcherTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.close();
        server.close();
    }

    private static WebQuestion question(String url) {
        return new WebQuestion(URI.create(url), HttpFetcherTest::anyAddress, 100, Optional.empty());
    }

    private static String response(String status, String header, String body) {
        return "HTTP/1.1 " + status + "\r\n" + header + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private void serve(String... script) {
        responses.addAll(List.of(script));
        Thread.ofVirtual().start(() -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    connections.incrementAndGet();
                    answer(socket);
                } catch (IOException closed) {
                    // The client or the test has closed its socket.
                }
            }
        });
    }

    /** Closes the connection after a response of HTTP/1.0, and after the last one. */
    private void answer(Socket socket) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        StringBuilder head = new StringBuilder();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            head.append(line).append('\n');
            if (line.isEmpty()) {
                requests.add(head.toString());
                head.setLength(0);
                String response = responses.remove();
                socket.getOutputStream().write(response.getBytes(ISO_8859_1));
                if (response.startsWith("HTTP/1.0") || responses.isEmpty()) {
                    return;
                }
            }
        }
    }

    private static String gzip(String text) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(text.getBytes(ISO_8859_1));
        }
        return packed.toString(ISO_8859_1);
    }

    private void assertFails(WebQuestion question, PeerException.Code code) {
        assertThatThrownBy(() -> client.fetch(question, Duration.ofSeconds(15)))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void ranges_share_one_connection_and_one_redirect() {
        serve(
                response("302 Found", "Location: /my film", "a page that is longer than the range"),
                response("206 Partial", "Content-Range: bytes 7-11/100", "hello"),
                response("206 Partial", "Content-Range: bytes 12-16/100", "world"));

        assertThat(client.fetch(film.withRange(7, 5), Duration.ofSeconds(15)))
                .asString()
                .isEqualTo("hello");
        assertThat(client.fetch(film.withRange(12, 5), Duration.ofSeconds(15)))
                .asString()
                .isEqualTo("world");
        assertThat(requests.getLast()).startsWith("GET /my%20film ").contains("\nRange: bytes=12-16\n");
        assertThat(connections).hasValue(1);
    }

    @Test
    void a_server_that_ignores_ranges_is_asked_once() {
        serve(response("200 OK", "Server: plain", "0123456789"));

        assertThat(client.fetch(film.withRange(2, 3), Duration.ofSeconds(15)))
                .asString()
                .isEqualTo("234");
        assertThat(client.fetch(film.withRange(6, 4), Duration.ofSeconds(15)))
                .asString()
                .isEqualTo("6789");
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 206 Partial Content\r\nContent-Range: bytes 0-4/100\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 416 Range Not Satisfiable\r\nContent-Length: 0\r\n\r\n"
            })
    void another_range_is_refused(String response) {
        serve(response);
        assertFails(film.withRange(7, 5), PeerException.Code.PROTOCOL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\nServer: small\n\nhello",
                "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\n\r\n"
            })
    void a_body_may_end_with_the_connection_or_come_in_chunks(String response) {
        serve(response);
        assertThat(client.fetch(film, Duration.ofSeconds(15))).asString().isEqualTo("hello");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello", "SSH-2.0\r\n", ""})
    void a_truncated_response_is_an_error(String response) {
        serve(response);
        assertFails(film, PeerException.Code.UNREACHABLE);
    }

    @Test
    void gzip_is_unpacked_up_to_the_limit() throws IOException {
        serve(
                response("200 OK", "Content-Encoding: gzip", gzip("hello")),
                response("200 OK", "Content-Encoding: gzip", gzip("x".repeat(101))));

        assertThat(client.fetch(film, Duration.ofSeconds(15))).asString().isEqualTo("hello");
        assertFails(film, PeerException.Code.TOO_LARGE);
    }

    @Test
    void the_password_does_not_follow_a_redirect_to_another_host() {
        serve(
                "HTTP/1.0 302 Found\r\nLocation: http://localhost:" + server.getLocalPort() + "/\r\n\r\n",
                response("200 OK", "Server: other", ""));
        client.fetch(question("http://ann:pw@" + authority), Duration.ofSeconds(15));

        assertThat(requests.getFirst()).contains("\nAuthorization: Basic YW5uOnB3\n");
        assertThat(requests.getLast()).doesNotContain("Authorization");
    }

    @Test
    void the_address_filter_applies_after_a_redirect_and_name_resolution() {
        serve(response("302 Found", "Location: http://localhost:" + server.getLocalPort() + "/", ""));
        Predicate<IpAddress> firstHopOnly = ip -> requests.isEmpty();

        assertFails(
                new WebQuestion(film.address(), firstHopOnly, 100, Optional.empty()), PeerException.Code.BAD_ADDRESS);
        assertThat(connections).hasValue(1);
    }

    @Test
    void an_http_proxy_gets_the_whole_url_unless_the_filter_rejects_the_host() {
        serve(response("200 OK", "Via: proxy", "hello"));
        try (HttpFetcher proxied = new HttpFetcher(new ProxySettings(Map.of("http_proxy", "ann:pw@" + authority)))) {
            WebQuestion filtered = new WebQuestion(film.address(), ip -> !ip.isLoopback(), 100, Optional.empty());
            assertThatThrownBy(() -> proxied.fetch(filtered, Duration.ofSeconds(15)))
                    .hasMessageContaining("a private address");
            assertThat(proxied.fetch(question("http://mirror.test/a"), Duration.ofSeconds(15)))
                    .asString()
                    .isEqualTo("hello");
        }
        assertThat(requests)
                .singleElement()
                .asString()
                .startsWith("GET http://mirror.test/a ")
                .contains("Proxy-Authorization: Basic YW5uOnB3");
    }

    private static TcpConnector connector(Map<String, String> environment) {
        return new TcpConnector(
                new ProxySettings(environment), HttpFetcherTest::anyAddress, Optional.empty(), Duration.ofSeconds(10));
    }

    @Test
    void a_connect_tunnel_starts_right_after_the_proxys_reply() throws IOException {
        serve("HTTP/1.1 200 Connection established\r\n\r\nhello");
        try (SocketChannel tunnel =
                connector(Map.of("https_proxy", authority)).connect(HttpUrl.parse("wss://relay.test"))) {
            assertThat(tunnel.socket().getInputStream().readAllBytes())
                    .asString()
                    .isEqualTo("hello");
        }
        assertThat(requests.getFirst()).startsWith("CONNECT relay.test:443 HTTP/1.1\n");
    }

    @Test
    void a_socks5_proxy_gets_the_password_and_the_name() throws IOException {
        try (Socket near = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket proxy = server.accept()) {
            proxy.getOutputStream().write(new byte[] {5, 2, 1, 0, 5, 0, 0, 1, 0, 0, 0, 0, 0, 0, 42});
            ProxyHandshake.socks5(near, HttpUrl.parse("socks5h://a:b@proxy"), "h", 80);
            near.shutdownOutput();

            assertThat(near.getInputStream().read()).isEqualTo(42);
            assertThat(proxy.getInputStream().readAllBytes())
                    .containsExactly(5, 2, 0, 2, 1, 1, 'a', 1, 'b', 5, 1, 0, 3, 1, 'h', 0, 80);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux refuses a connection to 127.0.0.2 at once.")
    void the_second_address_is_tried_if_the_first_refuses() throws IOException {
        List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), server.getInetAddress());
        try (SocketChannel channel = connector(Map.of()).race(addresses, server.getLocalPort(), Optional.empty())) {
            assertThat(channel.getRemoteAddress()).isEqualTo(server.getLocalSocketAddress());
        }
    }

    private static boolean anyAddress(IpAddress address) {
        return true;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Retry-After: 120",
                "Date: Sun, 06 Nov 1994 08:49:37 GMT\r\nRetry-After: Sun, 06 Nov 1994 08:51:37 GMT",
                "Date: Sun Nov  6 08:49:37 2022\r\nRetry-After: Sunday, 06-Nov-22 08:51:37 GMT"
            })
    void no_request_reaches_a_server_before_its_retry_after(String header) {
        serve(response("429 Too Many Requests", header, ""), response("200 OK", "Server: x", "early"));
        for (WebQuestion request : List.of(film, question("http://" + authority + "/other"))) {
            assertThatThrownBy(() -> client.fetch(request, Duration.ofSeconds(15)))
                    .hasMessageContaining("status 429: the HTTP server is busy; try again in ")
                    .isInstanceOfSatisfying(
                            PeerException.class,
                            e -> assertThat(HttpStatusException.retryAfter(e).orElseThrow())
                                    .isBetween(Duration.ofSeconds(60), Duration.ofSeconds(120)));
        }
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"504 Gateway Timeout\r\nRetry-After: 60", "503 Unavailable\r\nRetry-After: soon"})
    void other_failures_do_not_pause_a_server(String head) {
        serve(response(head, "Server: x", ""), response("200 OK", "Server: x", "next"));
        assertThatThrownBy(() -> client.fetch(film, Duration.ofSeconds(15))).hasMessageContaining("status 50");
        assertThat(client.fetch(film, Duration.ofSeconds(15)))
                .asString(ISO_8859_1)
                .isEqualTo("next");
    }

    @Test
    void a_streamed_body_is_read_before_it_is_complete_and_only_up_to_the_limit() {
        String head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
        serve(head + "5\r\nfirst\r\n", response("200 OK", "Server: x", "x".repeat(101)));
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        client.stream(film, "application/x-ndjson", Duration.ofSeconds(30), body -> received.write(body.readNBytes(5)));
        assertThat(received.toString(ISO_8859_1)).isEqualTo("first");
        assertThat(requests.getFirst()).containsIgnoringCase("Accept: application/x-ndjson");
        assertThatThrownBy(() -> client.stream(film, "*/*", Duration.ofSeconds(30), body -> body.transferTo(received)))
                .hasMessageContaining("more than 100 bytes");
    }
}
