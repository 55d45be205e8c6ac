package dev.starling.sockets;

import static dev.starling.internal.services.TwoPeers.randomBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.http.PeerHttpServer;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unmodified OkHttp and grpc-java on the socket factories. */
@Tag("system")
class ForeignLibrariesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final RealWorld world = RealWorld.open();
    private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
    private final Peer client = world.peer(options -> options.srp(false));

    @AfterEach
    void close() {
        world.close();
    }

    private OkHttpClient okHttp(String protocol) {
        return new OkHttpClient.Builder()
                .socketFactory(PeerSocketFactory.of(client, server.addresses().getFirst(), protocol))
                .proxy(Proxy.NO_PROXY)
                .connectTimeout(TIMEOUT)
                .readTimeout(TIMEOUT)
                .writeTimeout(TIMEOUT)
                .build();
    }

    private static Request.Builder request(String path) {
        return new Request.Builder().url("http://127.0.0.1" + path);
    }

    @Test
    void okhttp_talks_to_a_peer_http_server() throws IOException {
        PeerHttpServer.start(server, client.peerId()::equals)
                .route("/slow", exchange -> world.sleep(TIMEOUT))
                .route("/echo", exchange -> {
                    byte[] body = exchange.body().readAllBytes();
                    exchange.responseHeader("Caller", "" + exchange.caller())
                            .respondStreaming(200, -1)
                            .write(body);
                });
        OkHttpClient http = okHttp("/http/1.1");
        byte[] body = randomBytes(3 << 20);
        Request post = request("/echo")
                .header("Expect", "100-continue")
                .post(RequestBody.create(body, MediaType.get("application/octet-stream")))
                .build();
        try (Response response = http.newCall(post).execute()) {
            assertThat(response.header("Caller")).isEqualTo("" + client.peerId());
            assertThat(response.body().bytes()).isEqualTo(body);
        }
        OkHttpClient hasty =
                http.newBuilder().readTimeout(Duration.ofMillis(100)).build();
        assertThatThrownBy(() -> hasty.newCall(request("/slow").build()).execute())
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void okhttp_reuses_a_socket_that_has_been_probed_with_a_timeout() throws IOException {
        ServerSocket listener =
                PeerServerSocketFactory.of(server, "/x/web", caller -> true).createServerSocket(0);
        world.spawn("keep-alive server", () -> serveOneSocket(listener));
        List<Socket> used = new ArrayList<>();
        OkHttpClient http = okHttp("/x/web")
                .newBuilder()
                .addNetworkInterceptor(chain -> {
                    used.add(chain.connection().socket());
                    return chain.proceed(chain.request());
                })
                .build();
        for (int i = 0; i < 2; i++) {
            try (Response response = http.newCall(request("/").build()).execute()) {
                assertThat(response.body().string()).isEqualTo("" + i);
            }
            // OkHttp's own probe is the same read, but it begins only after ten idle seconds.
            used.getLast().setSoTimeout(1);
            assertThatThrownBy(() -> used.getLast().getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(used.getLast()).isSameAs(used.getFirst());
        http.connectionPool().evictAll();
        assertThat(used.getFirst().isClosed()).isTrue();
    }

    private static void serveOneSocket(ServerSocket listener) {
        try (listener;
                Socket socket = listener.accept()) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            int served = 0;
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.isEmpty()) {
                    socket.getOutputStream()
                            .write(("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n" + served).getBytes(UTF_8));
                    served++;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final MethodDescriptor<byte[], byte[]> REPEAT = MethodDescriptor.newBuilder(
                    new BytesMarshaller(), new BytesMarshaller())
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("Test/Repeat")
            .build();

    private Server grpcServer(List<Object> callers) throws IOException {
        ServerCallHandler<byte[], byte[]> repeat = ServerCalls.asyncServerStreamingCall((request, responses) -> {
            responses.onNext(request);
            responses.onNext(request);
            responses.onCompleted();
        });
        return OkHttpServerBuilder.forPort(0, InsecureServerCredentials.create())
                .socketFactory(PeerServerSocketFactory.of(server, "/x/grpc", client.peerId()::equals))
                .addService(ServerServiceDefinition.builder("Test")
                        .addMethod(REPEAT, (call, headers) -> {
                            callers.add(PeerSocketAddress.peerIdOf(
                                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                                    .orElseThrow());
                            return repeat.startCall(call, headers);
                        })
                        .build())
                .build()
                .start();
    }

    private ManagedChannel channel(Peer peer) {
        return OkHttpChannelBuilder.forAddress("127.0.0.1", 1, InsecureChannelCredentials.create())
                .socketFactory(PeerSocketFactory.of(peer, server.addresses().getFirst(), "/x/grpc"))
                .proxyDetector(target -> null)
                .build();
    }

    private static List<byte[]> repeat(ManagedChannel channel, byte[] request) {
        List<byte[]> responses = new ArrayList<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT);
        ClientCalls.blockingServerStreamingCall(channel, REPEAT, options, request)
                .forEachRemaining(responses::add);
        return responses;
    }

    @Test
    void grpc_serves_an_allowed_peer_survives_a_refused_one_and_shuts_down() throws IOException, InterruptedException {
        List<Object> callers = new CopyOnWriteArrayList<>();
        Server grpc = grpcServer(callers);
        ManagedChannel refused = channel(world.peer(options -> options.srp(false)));
        ManagedChannel allowed = channel(client);
        try {
            assertThatThrownBy(() -> repeat(refused, new byte[1]))
                    .satisfies(
                            e -> assertThat(Status.fromThrowable(e).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
            byte[] request = randomBytes(2 << 20);
            assertThat(repeat(allowed, request)).containsExactly(request, request);
            assertThat(callers).containsExactly(client.peerId());
            assertThat(grpc.shutdown().awaitTermination(60, TimeUnit.SECONDS)).isTrue();
            assertThat(allowed.shutdown().awaitTermination(60, TimeUnit.SECONDS))
                    .isTrue();
        } finally {
            refused.shutdownNow();
            allowed.shutdownNow();
            grpc.shutdownNow();
        }
    }
}
