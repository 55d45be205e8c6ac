package dev.starling.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.core.http.HttpException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The requirements of RFC 9110 that the server meets for all of its handlers. */
@Tag("system")
class HttpServerTest {
    private static final String DATE =
            "\r\nDate: [A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT\r\n";

    private static String response(String method, HttpServer.Handler handler) throws IOException {
        return response(method, "1.1", handler);
    }

    private static String response(String method, String version, HttpServer.Handler handler) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (HttpServer server =
                        new HttpServer(List.of(new ServerSocket(0, 1, loopback)), ServerLimits.forNetwork(1, 1));
                Socket client = new Socket(loopback, server.port())) {
            server.start("test", handler);
            client.setSoTimeout(10_000);
            client.getOutputStream()
                    .write((method + " / HTTP/" + version + "\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static HttpServer.Handler rejecting(int status) {
        return exchange -> {
            throw new HttpException(status, "the reason");
        };
    }

    @Test
    void responses_and_rejections_have_a_date() throws IOException {
        assertThat(response("GET", exchange -> exchange.respond(200, Map.of(), new byte[0])))
                .containsPattern(DATE);
        assertThat(response("GET", rejecting(400))).containsPattern(DATE);
    }

    @Test
    void a_rejection_has_a_body_unless_the_method_is_head() throws IOException {
        assertThat(response("GET", rejecting(400))).endsWith("\r\n\r\nthe reason\n");
        assertThat(response("HEAD", rejecting(400))).startsWith("HTTP/1.1 400 ").endsWith("\r\n\r\n");
    }

    @Test
    void a_line_break_in_a_header_does_not_reach_the_client() throws IOException {
        assertThat(response("GET", exchange -> exchange.respond(200, Map.of("A", "b\r\nC: d"), new byte[0])))
                .startsWith("HTTP/1.1 500 ")
                .doesNotContain("C: d");
    }

    @Test
    void a_body_of_unknown_length_is_sent_in_chunks() throws IOException {
        HttpServer.Handler streaming = exchange -> {
            try (OutputStream body = exchange.respondChunked(Map.of())) {
                body.write('a');
                body.write(new byte[0]);
                body.write(new byte[70_000]);
            }
        };

        assertThat(response("GET", streaming))
                .endsWith("\r\n\r\n1\r\na\r\n11170\r\n" + "\0".repeat(70_000) + "\r\n0\r\n\r\n");
    }

    @Test
    void upgrade_required_names_the_protocol_and_its_version() throws IOException {
        assertThat(response("GET", rejecting(426)))
                .contains(
                        "\r\nUpgrade: websocket\r\n",
                        "\r\nSec-WebSocket-Version: 13\r\n",
                        "\r\nConnection: Upgrade, close\r\n");
    }

    @Test
    void an_unchecked_exception_is_answered_with_500_without_its_message() throws IOException {
        HttpServer.Handler failing = exchange -> {
            throw new IllegalStateException("a deliberate failure");
        };

        assertThat(response("GET", failing)).startsWith("HTTP/1.1 500 ").endsWith("\r\n\r\ninternal server error\n");
    }

    @Test
    void an_unchecked_exception_adds_nothing_to_a_response_that_has_begun() throws IOException {
        HttpServer.Handler failing = exchange -> {
            exchange.respond(200, Map.of(), 10L).write('a');
            throw new IllegalStateException("a deliberate failure");
        };

        assertThat(response("GET", failing)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\na");
    }

    @Test
    void a_few_empty_lines_before_the_request_line_are_ignored() throws IOException {
        HttpServer.Handler echo = exchange -> {
            exchange.closeAfterResponse();
            exchange.respond(200, Map.of(), exchange.method().getBytes(StandardCharsets.US_ASCII));
        };

        assertThat(response("\r\nGET", echo)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\nGET");
        assertThat(response("\r\n".repeat(20) + "GET", echo)).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void a_body_without_framing_ends_with_a_reset_unless_it_is_complete() throws IOException {
        assertThatThrownBy(() -> response(
                        "GET",
                        "1.0",
                        exchange -> exchange.respondChunked(Map.of()).write('a')))
                .isInstanceOf(SocketException.class);
        assertThat(response(
                        "GET",
                        "1.0",
                        exchange -> exchange.respondChunked(Map.of()).close()))
                .endsWith("\r\n\r\n");
    }

    @Test
    void a_rejection_does_not_fill_up_a_body_that_has_begun() throws IOException {
        HttpServer.Handler failing = exchange -> {
            exchange.respond(200, Map.of(), 10L).write('a');
            throw new HttpException(400, "too late");
        };
        assertThat(response("GET", failing)).endsWith("\r\n\r\na");
    }
}
