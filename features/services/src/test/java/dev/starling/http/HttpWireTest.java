package dev.starling.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.services.TwoPeers;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Each side against the bytes that another implementation might send. A bar stands for CR LF. */
class HttpWireTest extends TwoPeers {
    private static final HttpLimits LIMITS =
            HttpLimits.DEFAULT.headBytesMax(200).bodyBytesMax(10);
    private static final String CHUNKED = "POST / HTTP/1.1|Transfer-Encoding: chunked||";

    private static byte[] bytes(String text) {
        return text.replace("|", "\r\n").getBytes(ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1).replaceAll("Date: .*\r\n", "").replace("\r\n", "|");
    }

    private void serveEcho() {
        PeerHttpServer.start(server, caller -> true, LIMITS).route("/", exchange -> {
            byte[] body = exchange.body().readAllBytes();
            exchange.respondStreaming(200, -1).write(body);
        });
    }

    /** Half-closes right after the request, as go-libp2p does. */
    private String responseTo(String request) {
        try (Stream stream = client.open(address, "/http/1.1")) {
            stream.write(bytes(request));
            stream.closeWrite();
            return text(stream.readAll(1000));
        }
    }

    private <T> T withResponse(String response, Supplier<T> action) {
        try (Subscription registration = server.handle("/http/1.1", stream -> stream.write(bytes(response)))) {
            return action.get();
        }
    }

    private String bodyOf(String response) {
        return withResponse(
                response,
                () -> PeerHttpClient.on(client, LIMITS)
                        .send(PeerHttpRequest.to(address, "/"))
                        .text());
    }

    @Test
    void the_server_accepts_each_framing_and_any_host() {
        serveEcho();
        String head = "HTTP/1.1 200 OK|Transfer-Encoding: chunked|Connection: close||";
        assertThat(responseTo("POST / HTTP/1.1|Host: :|Content-Length: 2||hiGET"))
                .isEqualTo(head + "2|hi|0||");
        assertThat(responseTo(CHUNKED + "A;x=y|0123456789|0|Sum: 1||")).isEqualTo(head + "a|0123456789|0||");
        assertThat(responseTo("GET http://example.org?a HTTP/1.1||")).isEqualTo(head + "0||");
        assertThat(responseTo("HEAD / HTTP/1.1|Content-Length: 2||hi")).isEqualTo(head);
        assertThat(responseTo("POST / HTTP/1.0|Content-Length: 2||hi"))
                .isEqualTo("HTTP/1.1 200 OK|Connection: close||hi");
        assertThat(responseTo("PUT / HTTP/1.1|Expect: 100-continue|Content-Length: 1||x"))
                .isEqualTo("HTTP/1.1 100 Continue||" + head + "1|x|0||");
    }

    @Test
    void the_server_rejects_malformed_and_oversized_requests() {
        serveEcho();
        Map<String, Integer> statuses = Map.ofEntries(
                Map.entry("GET /||", 400),
                Map.entry("GET / HTTP/2.0||", 400),
                Map.entry("GET a HTTP/1.1||", 400),
                Map.entry("GET /a/%2e%2E%2fb HTTP/1.1||", 400),
                Map.entry("GET /a%00 HTTP/1.1||", 400),
                Map.entry("GET / HTTP/1.1|No colon||", 400),
                Map.entry("GET / HTTP/1.1|X: a\rb||", 400),
                Map.entry("GET / HTTP/1.1|X: " + "x".repeat(200) + "||", 431),
                Map.entry("POST / HTTP/1.1|Content-Length: +1||x", 400),
                Map.entry("POST / HTTP/1.1|Content-Length: 1|Content-Length: 2||xx", 400),
                Map.entry("POST / HTTP/1.1|Content-Length: 1|Transfer-Encoding: chunked||0||", 400),
                Map.entry("POST / HTTP/1.1|Content-Length: 5||x", 400),
                Map.entry("POST / HTTP/1.1|Content-Length: 11||", 413),
                Map.entry("POST / HTTP/1.1|Transfer-Encoding: gzip, chunked||", 501),
                Map.entry(CHUNKED + "6|123456|5|12345|0||", 413),
                Map.entry(CHUNKED + "-1|x|0||", 400),
                Map.entry(CHUNKED + "1\nx|0||", 400),
                Map.entry(CHUNKED + "1|xx|0||", 400),
                Map.entry(CHUNKED + "ffffffffffffffff|x", 400),
                Map.entry(CHUNKED + "0|" + "X: y|".repeat(5000) + "|", 400),
                Map.entry(CHUNKED + "1|x|", 400));
        statuses.forEach(
                (request, status) -> assertThat(responseTo(request)).as(request).startsWith("HTTP/1.1 " + status));
    }

    @Test
    void repeated_slashes_neither_bypass_a_route_nor_reach_a_handler() {
        PeerHttpServer.start(server, caller -> true)
                .route("/", exchange -> exchange.respond(200, "file " + exchange.subpath()))
                .route("/admin", exchange -> exchange.respond(403, "guarded"));
        assertThat(responseTo("GET //admin/key HTTP/1.1||")).endsWith("|guarded");
        assertThat(responseTo("GET /%2Fadmin/key HTTP/1.1||")).endsWith("|guarded");
        assertThat(responseTo("GET ///etc//passwd HTTP/1.1||")).endsWith("|file /etc/passwd");
    }

    @Test
    void the_server_drops_a_trickling_head_and_answers_a_stalled_body() {
        serveEcho();
        Stream trickling = client.open(address, "/http/1.1");
        assertFails(Code.RESET, () -> {
            for (int i = 0; i < 5; i++) {
                trickling.write(bytes("G"));
                world.sleep(Duration.ofSeconds(10));
            }
        });
        Stream stalled = client.open(address, "/http/1.1");
        stalled.write(bytes("POST / HTTP/1.1|Content-Length: 2||x"));
        assertThat(text(stalled.readAll(1000))).startsWith("HTTP/1.1 408");
    }

    @Test
    void the_client_sends_one_request_and_leaves_the_stream_open() {
        server.handle("/http/1.1", stream -> {
            world.sleep(Duration.ofSeconds(1));
            byte[] request = stream.read();
            stream.timeout(Duration.ofSeconds(1));
            assertFails(Code.TIMEOUT, stream::read);
            stream.write(bytes("HTTP/1.1 200 ||"));
            stream.write(request);
        });
        PeerHttpRequest post =
                PeerHttpRequest.to(address, "/a?b").method("POST").header("Host", "h");
        assertThat(text(PeerHttpClient.on(client).send(post).bytes()))
                .isEqualTo("POST /a?b HTTP/1.1|Host: h|Content-Length: 0|Connection: close||");
        assertThat(text(PeerHttpClient.on(client)
                        .send(post.body(-1, out -> out.write('x')))
                        .bytes()))
                .isEqualTo("POST /a?b HTTP/1.1|Host: h|Transfer-Encoding: chunked|Connection: close||1|x|0||");
    }

    @Test
    void the_client_reads_each_framing() {
        assertThat(bodyOf("HTTP/1.1 200 OK|Content-Length: 2||hi and more")).isEqualTo("hi");
        assertThat(bodyOf("HTTP/1.1 200|Transfer-Encoding: Chunked||1|h|1 ;a|i|0|X: y||"))
                .isEqualTo("hi");
        assertThat(bodyOf("HTTP/1.0 200 ||0123456789")).isEqualTo("0123456789");
        assertThat(bodyOf("HTTP/1.1 103 Early Hints||HTTP/1.1 200 OK||hi")).isEqualTo("hi");
        assertThat(bodyOf("HTTP/1.1 304 Not Modified|Content-Length: 500||")).isEmpty();
    }

    @Test
    void the_client_rejects_malformed_truncated_and_oversized_responses() {
        Map<String, Code> codes = Map.of(
                "SSH-2.0||",
                Code.PROTOCOL,
                "HTTP/1.1 101 Switching||",
                Code.PROTOCOL,
                "HTTP/1.1 100 ||".repeat(9),
                Code.PROTOCOL,
                "HTTP/1.1 200 OK|",
                Code.RESET,
                "HTTP/1.1 200 OK|Content-Length: 3||hi",
                Code.RESET,
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||2|hi|",
                Code.RESET,
                "HTTP/1.1 200 OK|Content-Length: 11||",
                Code.TOO_LARGE,
                "HTTP/1.1 200 OK||0123456789a",
                Code.TOO_LARGE,
                "HTTP/1.1 200 " + "O".repeat(200),
                Code.TOO_LARGE);
        codes.forEach((response, code) -> assertFails(code, () -> bodyOf(response)));
    }

    @Test
    @StillUses(accounts = "internal.host.serving.InFlight running[thread]", reason = "the handler sleeps")
    void the_client_gives_up_on_a_server_that_neither_reads_nor_responds() {
        server.handle("/http/1.1", stream -> world.sleep(Duration.ofMinutes(10)));
        PeerHttpRequest request = PeerHttpRequest.to(address, "/");
        assertFails(Code.TIMEOUT, () -> PeerHttpClient.on(client).send(request));
        assertFails(Code.TIMEOUT, () -> PeerHttpClient.on(client).send(request.body(new byte[600_000])));
    }

    @Test
    void the_client_reads_the_well_known_resource_flat_and_nested() {
        String map = "{\"/a/1\":{\"more\":[{\"path\":1}],\"path\":\"/a/\"},\"other\":[1]}";
        Supplier<Map<String, String>> lookup = () -> PeerHttpClient.on(client).protocols(address);
        assertThat(withResponse("HTTP/1.1 200 ||" + map, lookup)).isEqualTo(Map.of("/a/1", "/a/"));
        assertThat(withResponse("HTTP/1.1 200 ||{\"protocols\":" + map + "}", lookup))
                .isEqualTo(Map.of("/a/1", "/a/"));
        assertFails(Code.PROTOCOL, () -> withResponse("HTTP/1.1 200 ||{\"/a/1\":{", lookup));
        assertFails(Code.NOT_FOUND, () -> withResponse("HTTP/1.1 404 ||", lookup));
    }

    @Test
    void closing_the_peer_resets_an_unfinished_body_without_a_length() {
        PeerHttpServer.start(server, caller -> true).route("/", exchange -> {
            exchange.respondStreaming(200, -1).write(1);
            world.pending().await(TIMEOUT);
        });
        Stream stream = client.open(address, "/http/1.1");
        stream.write(bytes("GET / HTTP/1.0||"));
        stream.readExactly(1);
        server.close();
        assertFails(Code.RESET, () -> stream.readAll(1000));
    }
}
