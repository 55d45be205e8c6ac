package dev.starling.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (HttpServer server =
                        new HttpServer(List.of(new ServerSocket(0, 1, loopback)), ServerLimits.forNetwork(1, 1));
                Socket client = new Socket(loopback, server.port())) {
            server.start("test", handler);
            client.setSoTimeout(10_000);
            client.getOutputStream()
                    .write((method + " / HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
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
    void upgrade_required_names_the_protocol_and_its_version() throws IOException {
        assertThat(response("GET", rejecting(426)))
                .contains(
                        "\r\nUpgrade: websocket\r\n",
                        "\r\nSec-WebSocket-Version: 13\r\n",
                        "\r\nConnection: Upgrade, close\r\n");
    }
}
