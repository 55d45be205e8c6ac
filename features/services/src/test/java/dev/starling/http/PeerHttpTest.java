package dev.starling.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multibase;
import dev.starling.internal.services.TwoPeers;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Pending;
import dev.starling.sockets.PeerSocketAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Starling's client against Starling's server. */
class PeerHttpTest extends TwoPeers {
    private final PeerHttpServer http = PeerHttpServer.start(server, client.peerId()::equals);
    private final PeerHttpClient web = PeerHttpClient.on(client);

    private PeerHttpRequest to(String target) {
        return PeerHttpRequest.to(server.peerId(), target);
    }

    private int status(PeerHttpRequest request) {
        try (PeerHttpResponse response = web.send(request)) {
            return response.status();
        }
    }

    @Test
    void both_sides_see_the_peer_id_and_the_headers_of_the_other() {
        http.route(
                "/",
                exchange -> exchange.responseHeader("Set-Cookie", "a=1")
                        .responseHeader("Set-Cookie", "b=é")
                        .respond(
                                201,
                                exchange.caller() + " " + exchange.headers().get("x-bird") + exchange.header("HOST")));
        PeerHttpResponse response = web.send(to("/").header("X-Bird", "swift").header("x-bird", "möwe"));
        assertThat(response.status()).isEqualTo(201);
        assertThat(response.server()).isEqualTo(server.peerId());
        assertThat(response.headers().get("set-cookie")).containsExactly("a=1", "b=é");
        assertThat(response.header("date").orElseThrow()).matches("\\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT");
        assertThat(response.text())
                .isEqualTo(
                        "%s [swift, möwe]Optional[%s]",
                        client.peerId(), server.peerId().toCid().text(Multibase.BASE36));
    }

    @Test
    void a_body_is_not_sent_to_a_peer_that_has_neither_announced_nor_confirmed_http() {
        world.sleep(TIMEOUT);
        AtomicBoolean written = new AtomicBoolean();
        PeerHttpRequest request = PeerHttpRequest.to(client.peerId(), "/")
                .method("POST")
                .body(1, out -> {
                    written.set(true);
                    out.write(7);
                });

        assertFails(PeerException.Code.PROTOCOL, () -> PeerHttpClient.on(server).send(request));
        assertThat(written).isFalse();
    }

    @Test
    void the_longest_route_of_whole_segments_is_used() {
        http.route("/a", exchange -> exchange.respond(200, "a " + exchange.subpath()))
                .route("/a/b/", exchange -> exchange.respond(200, "b " + exchange.subpath()));
        assertThat(web.send(to("/a/bc")).text()).isEqualTo("a /bc");
        assertThat(web.send(to("/a/b")).text()).isEqualTo("b ");
        assertThat(web.send(to("/a/b/é x")).text()).isEqualTo("b /é x");
        assertThat(status(to("/ab"))).isEqualTo(404);
        assertThatIllegalArgumentException().isThrownBy(() -> http.route("/a/", exchange -> {}));
    }

    @Test
    void a_multiaddr_uri_names_the_server_the_path_and_the_query() {
        http.route(
                "/",
                exchange -> exchange.respond(
                        200, exchange.path() + " " + exchange.query().orElse("-")));
        Map<String, String> expected = Map.of(
                "", "/ -",
                "/http-path/a%2Fb%20c?q=%26#top", "/a/b c q=%26",
                "/http-path/%2fa%3F%25", "/a?% -");
        expected.forEach((suffix, text) -> assertThat(web.send(PeerHttpRequest.to("multiaddr:" + address + suffix))
                        .text())
                .isEqualTo(text));
        for (String uri : List.of(
                "http://example.org/", "multiaddr:/dns/example.org/tcp/443/tls/http", "multiaddr:/http-path/a")) {
            assertThatIllegalArgumentException().as(uri).isThrownBy(() -> PeerHttpRequest.to(uri));
        }
    }

    @Test
    void text_from_an_application_cannot_add_a_header() {
        for (String value : List.of("a\r\nX: y", "a\n", "a\0", "\u010d\u010aX: y")) {
            assertThatIllegalArgumentException().isThrownBy(() -> to("/").header("Name", value));
        }
        for (String name : List.of("X: y\r\nZ", "", "content-length", "Transfer-Encoding", "Connection")) {
            assertThatIllegalArgumentException().isThrownBy(() -> to("/").header(name, "1"));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> to("/").method("GET / HTTP/1.1\r\nX:"));
        http.route("/", exchange -> {
            assertThatIllegalArgumentException().isThrownBy(() -> exchange.responseHeader("Location", "/\r\nX: y"));
            exchange.respond(200, exchange.query().orElseThrow() + exchange.header("X"));
        });
        assertThat(web.send(to("/?a HTTP/1.1\r\nX: y")).text()).isEqualTo("a%20HTTP/1.1%0D%0AX:%20yOptional.empty");
    }

    @Test
    void bodies_larger_than_the_windows_stream_in_both_directions_at_once() {
        http.route("/", exchange -> {
            long length = exchange.header("Content-Length").map(Long::parseLong).orElse(-1L);
            exchange.body().transferTo(exchange.respondStreaming(200, length));
        });
        byte[] body = randomBytes(700_000);
        for (long length : new long[] {body.length, -1}) {
            PeerHttpResponse response = web.send(to("/").method("PUT").body(length, out -> out.write(body)));
            assertThat(response.header("Transfer-Encoding").isPresent()).isEqualTo(length < 0);
            assertThat(response.bytes()).isEqualTo(body);
        }
    }

    @Test
    void an_upload_may_take_longer_than_the_idle_timeout() {
        http.route("/", exchange -> exchange.respond(200, exchange.body().readAllBytes()));
        PeerHttpRequest slow = to("/").method("POST").body(-1, out -> {
            for (int i = 0; i < 5; i++) {
                world.sleep(Duration.ofSeconds(20));
                out.write('x');
            }
        });
        assertThat(web.send(slow).text()).isEqualTo("xxxxx");
    }

    @Test
    void the_total_timeout_ends_a_stream_of_events_and_the_handler_notices() throws IOException {
        Pending<IOException> stopped = world.pending();
        http.route("/", exchange -> {
            OutputStream out = exchange.respondStreaming(200, -1);
            try {
                for (int i = 0; i < 100; i++) {
                    out.write('x');
                    world.sleep(Duration.ofSeconds(1));
                }
            } catch (IOException e) {
                stopped.complete(e);
            }
        });
        PeerHttpResponse response = web.send(to("/").timeout(Duration.ofSeconds(3)));
        assertThat(response.body().readNBytes(2)).asString(UTF_8).isEqualTo("xx");
        assertFails(Code.TIMEOUT, response::bytes);
        assertThat(stopped.await(TIMEOUT)).isPresent();
    }

    @Test
    void a_failure_in_the_middle_of_a_body_never_looks_like_its_end() {
        Pending<IOException> truncated = world.pending();
        http.route("/down", exchange -> {
                    try (OutputStream out = exchange.respondStreaming(200, -1)) {
                        out.write('x');
                        world.sleep(Duration.ofSeconds(1));
                        throw new PeerException(Code.STORAGE, "the disk failed");
                    }
                })
                .route("/up", exchange -> {
                    try {
                        exchange.respond(200, exchange.body().readAllBytes());
                    } catch (IOException e) {
                        truncated.complete(e);
                        throw e;
                    }
                });
        PeerHttpResponse response = web.send(to("/down"));
        assertThatIOException().isThrownBy(() -> response.body().readAllBytes());
        assertFails(Code.RESET, response::bytes);
        assertThatThrownBy(() -> web.send(to("/up").method("POST").body(-1, out -> {
                    out.write('x');
                    world.sleep(Duration.ofSeconds(1));
                    throw new IOException("the disk failed");
                })))
                .hasRootCauseMessage("the disk failed");
        assertThat(truncated.await(TIMEOUT)).isPresent();
        assertThatThrownBy(() -> web.send(to("/up").body(2, out -> out.write(1))))
                .hasMessageContaining("after 1 of");
        assertThatThrownBy(() -> web.send(to("/up").body(0, out -> out.write(1))))
                .hasMessageContaining("is longer");
    }

    @Test
    void other_peers_get_403_and_a_closed_server_serves_no_one() {
        http.route("/", exchange -> exchange.respond(204, new byte[0]));
        PeerHttpClient other = PeerHttpClient.on(world.peer(options -> options.srp(false)));
        try (PeerHttpResponse response =
                other.send(PeerHttpRequest.to(address, "/").body(new byte[400_000]))) {
            assertThat(response.status()).isEqualTo(403);
        }
        assertThat(counted("http-403")).isOne();
        assertThat(status(to("/"))).isEqualTo(204);
        http.close();
        assertFails(Code.PROTOCOL, () -> web.send(to("/")));
    }

    @Test
    void protocols_are_listed_in_the_well_known_resource_and_ping_is_found_there() {
        assertFails(Code.NOT_FOUND, () -> web.ping(address));
        http.servePing().protocol("/\"notes\"/1", "/my notes", exchange -> exchange.respond(200, "notes"));
        assertThat(web.send(to(WellKnownProtocols.PATH)).text())
                .isEqualTo(
                        "{\"/\\\"notes\\\"/1\":{\"path\":\"/my%20notes\"},\"/http-ping/1\":{\"path\":\"/http-ping/1/\"}}");
        assertThat(web.send(to(web.protocols(address).get("/\"notes\"/1"))).text())
                .isEqualTo("notes");
        assertThat(web.ping(address)).isPositive();
        assertThat(status(to("/http-ping/1").method("POST").body(new byte[33]))).isEqualTo(400);
        assertThat(status(to("/http-ping/1"))).isEqualTo(405);
    }

    @Test
    void a_jdk_handler_sees_the_caller_and_may_respond_from_another_thread() {
        http.route(
                "/jdk/",
                JdkHttpHandlers.adapt(exchange -> spawn(() -> {
                    world.sleep(Duration.ofSeconds(1));
                    try (exchange) {
                        OutputStream out = exchange.getResponseBody();
                        exchange.getResponseHeaders().add("Content-Length", "1");
                        exchange.getResponseHeaders()
                                .add("X-Bird", exchange.getRequestHeaders().getFirst("x-bird"));
                        exchange.sendResponseHeaders(200, 0);
                        out.write(String.join(
                                        " ",
                                        exchange.getHttpContext().getPath(),
                                        exchange.getRequestURI().toString(),
                                        exchange.getPrincipal().getUsername(),
                                        PeerSocketAddress.peerIdOf(exchange.getRemoteAddress())
                                                        .orElseThrow() + " ")
                                .getBytes(UTF_8));
                        return exchange.getRequestBody().transferTo(out);
                    }
                })));
        PeerHttpResponse response =
                web.send(to("/jdk/a?b").method("POST").header("X-Bird", "swift").body("body".getBytes(UTF_8)));
        assertThat(response.header("X-Bird")).contains("swift");
        assertThat(response.text()).isEqualTo("/jdk /jdk/a?b %s %s body", client.peerId(), client.peerId());
    }
}
