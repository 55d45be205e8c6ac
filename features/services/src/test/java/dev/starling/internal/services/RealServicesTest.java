package dev.starling.internal.services;

import static dev.starling.internal.services.TwoPeers.assertFails;
import static dev.starling.internal.services.TwoPeers.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.SimpleFileServer;
import dev.starling.encoding.Multiaddr;
import dev.starling.http.JdkHttpHandlers;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls and HTTP requests on real sockets and threads. */
@Tag("system")
class RealServicesTest {
    private static final String TCP = "/ip4/127.0.0.1/tcp/0";
    private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final RpcMethod<byte[], byte[]> ECHO =
            RpcMethod.of("/echo/1", RpcCodec.bytes(), RpcCodec.bytes()).requestBytesMax(8 << 20);

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final RealWorld world = RealWorld.open((name, failure) -> failures.add(failure));
    private final Peer client = world.peer(options -> options.srp(false));
    private Multiaddr address;

    private Peer server(String listen) {
        Peer server = world.peer(options -> options.srp(false).listen(listen));
        address = server.addresses().getFirst();
        client.connect(address, TIMEOUT);
        return server;
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void a_call_returns_its_response_an_early_error_or_a_timeout(String listen) {
        ECHO.requestBytesMax(1 << 20).serve(server(listen), caller -> true, (request, call) -> {
            world.sleep(request.length == 0 ? TIMEOUT : Duration.ZERO);
            return request;
        });
        byte[] request = randomBytes(1 << 20);
        assertThat(ECHO.call(client, address, request, TIMEOUT)).isEqualTo(request);
        assertThatThrownBy(() -> ECHO.call(client, address, new byte[8 << 20], TIMEOUT))
                .isInstanceOfSatisfying(
                        RpcException.class, e -> assertThat(e.code()).isEqualTo(RpcException.TOO_LARGE));
        assertFails(PeerException.Code.TIMEOUT, () -> ECHO.call(client, address, new byte[0], Duration.ofMillis(100)));
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    void http_streams_both_ways_and_delivers_an_early_response(String listen) {
        PeerHttpServer.start(server(listen), caller -> true)
                .route("/echo", exchange -> exchange.body().transferTo(exchange.respondStreaming(200, -1)));
        byte[] body = randomBytes(8 << 20);
        PeerHttpClient http = PeerHttpClient.on(client);
        assertThat(http.send(PeerHttpRequest.to(address, "/echo").method("PUT").body(body))
                        .bytes())
                .isEqualTo(body);
        assertThat(http.send(PeerHttpRequest.to(address, "/none").method("PUT").body(body))
                        .text())
                .startsWith("Nothing");
    }

    @Test
    void a_bug_in_an_rpc_handler_is_reported_locally_and_hidden_from_the_caller() {
        ECHO.serve(server(TCP), caller -> true, (request, call) -> {
            throw new IllegalStateException("secret");
        });
        assertThatThrownBy(() -> ECHO.call(client, address, new byte[0], TIMEOUT))
                .hasToString(RpcException.class.getName() + ": internal: the handler of /echo/1 failed");
        Eventually.passes(() -> assertThat(failures).hasSize(1));
        assertThat(failures.getFirst())
                .hasMessageStartingWith("the handler of /echo/1 failed")
                .cause()
                .hasMessage("secret");
    }

    @Test
    void a_bug_in_an_http_handler_is_reported_locally_and_hidden_from_the_caller() {
        PeerHttpServer.start(server(TCP), caller -> true)
                .route("/silent", exchange -> {})
                .route("/short", exchange -> exchange.respondStreaming(200, 2).write(1))
                .route("/", exchange -> {
                    exchange.responseHeader("Set-Cookie", "secret");
                    throw new IOException("secret");
                });
        PeerHttpClient http = PeerHttpClient.on(client);
        for (String path : List.of("/", "/silent")) {
            PeerHttpResponse response = http.send(PeerHttpRequest.to(address, path));
            assertThat(response.status()).isEqualTo(500);
            assertThat(response.headers() + response.text()).doesNotContain("secret");
            Eventually.passes(() -> assertThat(failures).last().asString().contains("the HTTP handler of " + path));
        }
        assertThat(failures.getFirst()).hasRootCauseMessage("secret");
        assertFails(
                PeerException.Code.RESET,
                () -> http.send(PeerHttpRequest.to(address, "/short")).bytes());
    }

    @Test
    void the_file_server_of_the_jdk_runs_unchanged(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("a b.txt"), "swift");
        PeerHttpServer.start(server(TCP), caller -> true)
                .route("/files", JdkHttpHandlers.adapt(SimpleFileServer.createFileHandler(folder)));
        PeerHttpClient http = PeerHttpClient.on(client);
        PeerHttpRequest file = PeerHttpRequest.to(address, "/files/a b.txt");
        assertThat(http.send(file).text()).isEqualTo("swift");
        PeerHttpResponse head = http.send(file.method("HEAD"));
        assertThat(head.header("Content-Length")).contains("5");
        assertThat(head.bytes()).isEmpty();
        assertThat(http.send(PeerHttpRequest.to(address, "/files/")).text()).contains("a b.txt");
        assertThat(http.send(PeerHttpRequest.to(address, "/files/none")).status())
                .isEqualTo(404);
        assertThat(failures).isEmpty();
    }
}
