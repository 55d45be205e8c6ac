package dev.starling.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Eventually;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server with room for two connections. A request for {@code /wait} is handled until its client leaves. */
@Tag("system")
class HttpOverloadTest {
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger overloads = new AtomicInteger();
    private final List<Socket> clients = new ArrayList<>();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = new HttpServer(
                List.of(new ServerSocket(0, 16, InetAddress.getLoopbackAddress())),
                ServerLimits.forNetwork(8, 2).withKeepAlive());
        server.start("test", new HttpServer.Handler() {
            @Override
            public void handle(HttpExchange exchange) throws IOException {
                CountDownLatch left = new CountDownLatch(1);
                exchange.onDisconnect(left::countDown);
                if (exchange.target().equals("/wait")) {
                    await(left);
                } else {
                    exchange.respond(200, Map.of(), 2L).write(new byte[] {'o', 'k'});
                }
            }

            @Override
            public void overloaded() {
                overloads.incrementAndGet();
            }
        });
    }

    private void await(CountDownLatch left) throws IOException {
        waiting.incrementAndGet();
        try {
            left.await();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        } finally {
            waiting.decrementAndGet();
        }
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        for (Socket client : clients) {
            client.close();
        }
    }

    private Socket send(String text) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port());
        clients.add(client);
        client.setSoTimeout(30_000);
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    private static String request(String path, String headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    private static String read(Socket client) throws IOException {
        try (client) {
            return new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void a_request_beyond_the_limit_gets_503_while_all_connections_are_busy() throws IOException {
        send(request("/wait", ""));
        send(request("/wait", ""));
        Eventually.holds(() -> waiting.get() == 2);

        assertThat(read(send(request("/", "")))).startsWith("HTTP/1.1 503 ").contains("Retry-After: 5");
        assertThat(overloads).hasValue(1);
        assertThat(waiting).hasValue(2);
    }

    @Test
    void the_oldest_idle_connection_makes_room_and_gets_503() throws IOException {
        Socket oldest = send("");
        Socket newer = send("");

        assertThat(read(send(request("/", "Connection: close\r\n")))).endsWith("ok");
        assertThat(read(oldest)).startsWith("HTTP/1.1 503 ");
        newer.getOutputStream().write(request("/", "Connection: close\r\n").getBytes(StandardCharsets.US_ASCII));
        assertThat(read(newer)).endsWith("ok");
    }

    @Test
    void a_handler_learns_that_its_client_has_left_even_behind_a_pipelined_request() throws IOException {
        Socket client = send(request("/wait", "") + request("/", ""));
        Eventually.holds(() -> waiting.get() == 1);

        client.close();

        Eventually.holds(() -> waiting.get() == 0);
    }

    @Test
    void a_connection_carries_several_streamed_responses_and_large_cookies() throws IOException {
        String cookie = "Cookie: a=" + "0".repeat(20_000) + "\r\n";

        assertThat(read(send(request("/", cookie) + request("/", "Connection: close\r\n"))))
                .contains("\r\n\r\nokHTTP/1.1 200 ")
                .endsWith("\r\n\r\nok");
    }
}
