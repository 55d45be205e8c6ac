package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the table of round trips in docs/reference/performance.md. */
class RoundTripsTest {
    private static final Duration ONE_WAY = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final String QUIC = "/ip4/0.0.0.0/udp/4001/quic-v1";
    private static final RpcMethod<String, String> ECHO = RpcMethod.of("/rpc/1.0.0", RpcCodec.text(), RpcCodec.text());

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ONE_WAY, ONE_WAY);

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    /** Lets earlier traffic end, and returns the duration of an operation to the nearest half of a round trip. */
    private double roundTrips(Runnable operation) {
        world.sleep(Duration.ofSeconds(5));
        Duration began = world.elapsed();
        operation.run();
        return Math.round((double) world.elapsed().minus(began).toNanos() / ONE_WAY.toNanos()) / 2.0;
    }

    /** Returns the counts over TCP and over QUIC of the operation that a setup returns for a new client and server. */
    private List<Double> overTcpAndQuic(BiFunction<Peer, Peer, Runnable> setup) {
        List<Double> counts = new ArrayList<>();
        for (String address : List.of(TCP, QUIC)) {
            counts.add(roundTrips(setup.apply(world.peer(_ -> {}), world.peer(options -> options.listen(address)))));
        }
        return counts;
    }

    private static Connection connect(Peer client, Peer server) {
        return client.connect(server.addresses(), TIMEOUT);
    }

    @Test
    void a_first_connection_over_tcp_negotiates_its_security_protocol() {
        assertThat(overTcpAndQuic((client, server) -> () -> connect(client, server)))
                .containsExactly(3.0, 1.0);
    }

    @Test
    void a_later_connection_needs_only_the_handshakes() {
        assertThat(overTcpAndQuic((client, server) -> {
                    connect(client, server).close();
                    return () -> connect(client, server);
                }))
                .containsExactly(2.0, 1.0);
    }

    @Test
    void a_call_takes_one_round_trip() {
        assertThat(overTcpAndQuic((client, server) -> {
                    ECHO.serve(server, _ -> true, (text, _) -> text);
                    connect(client, server);
                    return () -> ECHO.call(client, server.peerId(), "hello", TIMEOUT);
                }))
                .containsExactly(1.0, 1.0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_http_request_takes_one_round_trip(boolean hasBody) {
        assertThat(overTcpAndQuic((client, server) -> {
                    PeerHttpServer.start(server, _ -> true).route("/", exchange -> exchange.respond(200, "hello"));
                    connect(client, server);
                    PeerHttpRequest get = PeerHttpRequest.to(server.peerId(), "/");
                    return () -> {
                        try (PeerHttpResponse response = PeerHttpClient.on(client)
                                .send(hasBody ? get.method("POST").body(new byte[100]) : get)) {
                            assertThat(response.text()).isEqualTo("hello");
                        }
                    };
                }))
                .containsExactly(1.0, 1.0);
    }

    @Test
    void a_request_that_ends_with_its_stream_takes_one_round_trip() {
        assertThat(overTcpAndQuic((client, server) -> {
                    server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(100)));
                    Connection connection = connect(client, server);
                    return () -> echo(connection);
                }))
                .containsExactly(1.0, 1.0);
    }

    @Test
    void the_first_request_of_a_connection_adds_one_round_trip_to_the_handshakes() {
        assertThat(overTcpAndQuic((client, server) -> {
                    server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(100)));
                    return () -> echo(connect(client, server));
                }))
                .containsExactly(4.0, 2.0);
    }

    @Test
    void over_tls_a_request_takes_one_round_trip_once_the_server_has_identified_itself() {
        Peer server = world.peer(options -> options.listen(TCP).security(List.of("tls")));
        server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(100)));
        Connection connection = connect(world.peer(_ -> {}), server);
        assertThat(roundTrips(() -> echo(connection))).isOne();
    }

    private static void echo(Connection connection) {
        try (Stream stream = connection.open("/echo/1.0.0")) {
            stream.write(new byte[100]);
            stream.closeWrite();
            assertThat(stream.readAll(100)).hasSize(100);
        }
    }

    @Test
    void a_lookup_at_a_connected_server_takes_one_round_trip() {
        assertThat(overTcpAndQuic((client, server) -> {
                    Dht.on(server, DhtOptions.forProtocolPrefix("/test").mode(DhtOptions.Mode.SERVER));
                    Dht dht = Dht.on(client, DhtOptions.forProtocolPrefix("/test"));
                    connect(client, server);
                    return () -> assertThat(
                                    dht.findClosestPeers(Bytes.utf8("key")).await(TIMEOUT))
                            .hasSize(1);
                }))
                .containsExactly(1.0, 1.0);
    }

    @Test
    void a_first_call_through_a_relay_takes_five_round_trips() {
        Seed seed = Seed.start(world);
        Peer server = world.nextNat(NatKind.SYM).peer(options -> options.bootstrap(seed.address()));
        Peer client = world.nextNat(NatKind.SYM).peer(options -> options.bootstrap(seed.address()));
        ECHO.serve(server, _ -> true, (text, _) -> text);
        assertThat(server.awaitReachable(TIMEOUT) && client.awaitReachable(TIMEOUT))
                .isTrue();
        assertThat(roundTrips(() -> ECHO.call(client, server.peerId(), "hello", TIMEOUT)))
                .isEqualTo(5);
    }
}
