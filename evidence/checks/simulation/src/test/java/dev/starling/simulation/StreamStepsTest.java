package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStreams;
import dev.starling.sockets.PeerServerSocketFactory;
import dev.starling.sockets.PeerSocketFactory;
import dev.starling.webrtc.WebRtc;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;

/** Everything that carries bytes delivers all of them in order, or fails. Truncated data never ends like complete data. */
final class StreamStepsTest {
    private static final String ECHO = "/echo/1.0.0";
    private static final byte[] DATA = Scenario.bytes(3_000, "data");
    private static final int HALF = DATA.length / 2;
    private static final Duration DEADLINE = ofMinutes(1);

    private int handlers;
    private int served;
    private int opened;
    private boolean nextHandlerThrows;

    @EveryStep
    void a_stream_delivers_everything_or_fails_however_it_ends(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> {
            Peer peer = scenario.openAlone(node);
            StreamHandler handler = stream -> {
                node.cancelWith("reset", stream::reset);
                node.cancelWith("close the connection", stream.connection()::close);
                echo(scenario, stream);
            };
            Subscription subscription = peer.handle(ECHO, handler);
            letHandlerThrow(node);
            node.cancelWith("drain the protocol", () -> {
                subscription.drain(Scenario.WORK);
                peer.handle(ECHO, handler);
            });
            node.cancelWith("drain the peer", () -> {
                peer.drain(Scenario.WORK);
                scenario.openAlone(node).handle(ECHO, handler);
            });
        });
        runClients(simulation, scenario, node -> {
            Peer peer = scenario.openAlone(node);
            scenario.complete(node.name(), () -> {
                Pending<Stream> opening =
                        peer.openAsync(scenario.address(server), Scenario.TIMEOUT, "/unknown/1.0.0", ECHO);
                node.cancelWith("cancel", opening::cancel);
                exchange(scenario, node, opening.await(DEADLINE).orElseThrow());
            });
        });
    }

    @EveryStep
    void a_stream_over_websocket_or_webrtc_delivers_everything_or_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        String listen = simulation.seed() % 2 == 0 ? "/ip4/0.0.0.0/tcp/4002/ws" : "/ip4/0.0.0.0/udp/4002/webrtc-direct";
        Function<Node, Peer> open = node -> node.register(simulation
                .world()
                .peer(
                        node.identity(),
                        options -> options.srp(false)
                                .protocol(WebRtc.transports(_ -> {}))
                                .listen(listen)));
        List<Multiaddr> addresses = new ArrayList<>();
        scenario.node("server", node -> {
            Peer peer = open.apply(node);
            peer.handle(ECHO, stream -> echo(scenario, stream));
            addresses.add(peer.addresses().getFirst());
        });
        runClients(simulation, scenario, node -> {
            Peer peer = open.apply(node);
            scenario.complete(
                    node.name(),
                    () -> exchange(scenario, node, peer.open(addresses.getLast(), Scenario.TIMEOUT, ECHO)));
        });
    }

    @EveryStep
    void an_http_body_arrives_whole_or_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> {
            serveHttp(scenario, node, scenario.openAlone(node));
            letHandlerThrow(node);
        });
        runClients(simulation, scenario, node -> {
            PeerHttpClient client = PeerHttpClient.on(scenario.openAlone(node));
            long length = node.name().equals("ann") ? DATA.length : -1;
            scenario.complete(node.name(), () -> {
                Pending<PeerHttpResponse> sent =
                        client.sendAsync(PeerHttpRequest.to(scenario.address(server), "/echo?" + length)
                                .method("POST")
                                .body(length, out -> writeInHalves(scenario, out))
                                .timeout(Scenario.TIMEOUT));
                node.cancelWith("cancel", sent::cancel);
                try (PeerHttpResponse response = sent.await(DEADLINE).orElseThrow()) {
                    if (response.status() == 503) {
                        throw new IOException("the server is draining");
                    }
                    assertThat(response.status()).isEqualTo(200);
                    assertThat(response.bytes()).isEqualTo(DATA);
                }
            });
        });
    }

    private void serveHttp(Scenario scenario, Node node, Peer peer) {
        PeerHttpServer server = PeerHttpServer.start(peer, _ -> true)
                .route(
                        "/echo",
                        exchange -> counted(() -> {
                            assertThat(exchange.body().readAllBytes()).isEqualTo(DATA);
                            respond(
                                    scenario,
                                    exchange.respondStreaming(
                                            200, Long.parseLong(exchange.query().orElseThrow())));
                        }));
        node.cancelWith("drain", () -> {
            if (server.drain(Scenario.WORK).isClean()) {
                assertThat(handlers).as("the handlers after a clean drain").isZero();
            }
            serveHttp(scenario, node, peer);
        });
    }

    @EveryStep
    void a_socket_delivers_everything_or_throws(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> {
            ServerSocket listener = PeerServerSocketFactory.of(scenario.openAlone(node), ECHO, _ -> true)
                    .createServerSocket(0);
            while (true) {
                Socket socket = listener.accept();
                simulation
                        .world()
                        .spawn(
                                "echo",
                                () -> scenario.attempt(
                                        "the echo",
                                        () -> counted(() -> {
                                            try (socket) {
                                                assertThat(socket.getInputStream()
                                                                .readAllBytes())
                                                        .isEqualTo(DATA);
                                                writeInHalves(scenario, socket.getOutputStream());
                                            }
                                        })));
            }
        });
        runClients(simulation, scenario, node -> {
            PeerSocketFactory sockets = PeerSocketFactory.of(scenario.openAlone(node), scenario.address(server), ECHO);
            scenario.complete(node.name(), () -> {
                try (Socket socket = sockets.createSocket("server", 1)) {
                    writeInHalves(scenario, socket.getOutputStream());
                    socket.shutdownOutput();
                    node.cancelWith("close", socket::close);
                    assertThat(socket.getInputStream().readAllBytes()).isEqualTo(DATA);
                }
            });
        });
    }

    @EveryStep
    void a_resumable_stream_that_is_open_fails_only_after_a_restart_or_a_reset_by_the_application(
            Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node(
                "server",
                node -> ResumableStreams.on(scenario.openAlone(node)).handle(ECHO, ofSeconds(30), stream -> {
                    node.cancelWith("reset", stream::reset);
                    letHandlerThrow(node);
                    echo(scenario, stream);
                }));
        runClients(simulation, scenario, node -> {
            Peer peer = scenario.openAlone(node);
            ResumableStreams streams = ResumableStreams.on(peer);
            scenario.complete(node.name(), () -> {
                Stream stream = streams.open(
                        peer.connect(scenario.address(server), Scenario.TIMEOUT),
                        ECHO,
                        ofSeconds(30),
                        Scenario.TIMEOUT);
                assertThat(stream).isInstanceOf(ResumableStream.class);
                opened++;
                exchange(scenario, node, stream);
            });
        });
        if (!scenario.hadRestart() && !scenario.had(FaultKind.CANCELLATION)) {
            assertThat(opened).as("the streams that the clients have needed").isEqualTo(2);
        }
    }

    @EveryStep
    void a_tunnel_delivers_everything_or_fails_and_a_revocation_ends_its_connections(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        List<Exposure> exposures = new ArrayList<>();
        Node server = scenario.node("server", node -> {
            Tunnels tunnels = Tunnels.on(scenario.openAlone(node)).resumeTimeout(Scenario.TIMEOUT);
            Runnable expose = () -> exposures.add(tunnels.serve("echo", stream -> echo(scenario, stream), _ -> true));
            expose.run();
            letHandlerThrow(node);
            node.cancelWith("drain", () -> {
                exposures.getLast().drain(Scenario.WORK);
                expose.run();
            });
            node.cancelWith("revoke", () -> {
                exposures.getLast().allow(_ -> false);
                int before = served;
                simulation.world().sleep(ofSeconds(1));
                assertThat(served)
                        .as("the connections that have reached the service")
                        .isEqualTo(before);
                assertThat(handlers).isZero();
                exposures.getLast().allow(_ -> true);
            });
        });
        runClients(
                simulation,
                scenario,
                node -> {
                    RemoteService service =
                            Tunnels.on(scenario.openAlone(node)).service(scenario.address(server), "echo");
                    scenario.complete(node.name(), () -> exchange(scenario, node, service.open()));
                },
                () -> assertThat(exposures.getLast().connections()).isZero());
    }

    @EveryStep
    void the_reset_of_a_resumable_stream_reaches_the_other_side(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        StreamHandler side = stream -> counted(() -> {
            stream.write(new byte[1]);
            stream.readExactly(1);
            scenario.awaitFaults();
            if (stream.protocol().endsWith(stream.connection().outbound() ? "opener" : "acceptor")) {
                stream.reset();
            }
            assertThatThrownBy(stream::read).isInstanceOf(PeerException.class);
        });
        List<String> protocols = List.of("/reset-by-opener", "/reset-by-acceptor");
        Node server = scenario.node("server", node -> {
            ResumableStreams streams = ResumableStreams.on(scenario.openAlone(node));
            protocols.forEach(protocol -> streams.handle(protocol, ofHours(1), side));
        });
        // An acceptor waits for a crashed opener until its timeout.
        scenario.node("client", node -> {
                    Peer peer = scenario.openAlone(node);
                    Connection connection = peer.connect(scenario.address(server));
                    for (String protocol : protocols) {
                        Stream stream = ResumableStreams.on(peer).open(connection, protocol, ofHours(1));
                        simulation
                                .world()
                                .spawn(
                                        protocol,
                                        () -> assertThatCode(() -> side.serve(stream))
                                                .doesNotThrowAnyException());
                    }
                })
                .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        scenario.warmUp()
                .run(
                        ofSeconds(1),
                        DEADLINE,
                        () -> assertThat(handlers)
                                .as("the sides that still read")
                                .isZero());
        assertThat(served).isEqualTo(4);
        Baseline.check(simulation);
    }

    /** The first rule takes time, as one that reads a file does, so a revocation can fall between the check and the connection. */
    @SimulationTest(everyStep = true, faults = FaultKind.CANCELLATION)
    @Tag("large")
    @Tag("steps")
    void a_revocation_also_ends_a_connection_that_is_being_admitted(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> {
            Exposure exposure = Tunnels.on(scenario.openAlone(node))
                    .serve("echo", stream -> counted(stream::read), _ -> {
                        if (SimHandler.isHandler()) {
                            scenario.work();
                        }
                        return true;
                    });
            node.cancelWith("revoke", () -> exposure.allow(_ -> false));
        });
        scenario.warmUp()
                .node(
                        "client",
                        node -> scenario.attempt(
                                "open",
                                () -> Tunnels.on(scenario.openAlone(node))
                                        .service(scenario.address(server), "echo")
                                        .open()
                                        .read()));
        simulation.runWithFaults(ofSeconds(3));
        simulation.world().run(ofSeconds(1));
        assertThat(handlers).isEqualTo(scenario.had(FaultKind.CANCELLATION) ? 0 : 1);
        if (handlers == 0) {
            Baseline.checkIdle(simulation);
        }
        Baseline.checkClosed(simulation);
    }

    private void runClients(Simulation simulation, Scenario scenario, Node.Program client) {
        runClients(simulation, scenario, client, () -> {});
    }

    private void runClients(Simulation simulation, Scenario scenario, Node.Program client, Runnable released) {
        scenario.warmUp().node("ann", client);
        scenario.node("ben", client).excludeFaults(FaultKind.values());
        scenario.run(ofSeconds(3), DEADLINE, () -> {
            assertThat(scenario.completed()).containsExactly("ann", "ben");
            assertThat(handlers).as("the running handlers").isZero();
        });
        Baseline.check(simulation, released);
    }

    private void echo(Scenario scenario, Stream stream) throws IOException {
        counted(() -> {
            assertThat(stream.readAll(DATA.length)).isEqualTo(DATA);
            respond(scenario, stream.output());
        });
    }

    /** The handler throws an exception of the network, because any other would fail the simulation. */
    private void letHandlerThrow(Node server) {
        server.cancelWith("throw in a handler", () -> nextHandlerThrows = true);
    }

    /** Writes the data, or throws after half of it, which the client must not take for the whole. */
    private void respond(Scenario scenario, OutputStream out) throws IOException {
        if (nextHandlerThrows) {
            nextHandlerThrows = false;
            out.write(DATA, 0, HALF);
            out.flush();
            throw new PeerException(PeerException.Code.TIMEOUT, "a nested call has failed");
        }
        writeInHalves(scenario, out);
    }

    private void counted(Scenario.Operation handler) throws IOException {
        handlers++;
        served++;
        try {
            handler.run();
        } finally {
            handlers--;
        }
    }

    private static void exchange(Scenario scenario, Node node, Stream stream) throws IOException {
        node.cancelWith("reset", stream::reset);
        try (stream) {
            writeInHalves(scenario, stream.output());
            stream.closeWrite();
            node.cancelWith("close", stream::close);
            assertThat(stream.readAll(DATA.length)).isEqualTo(DATA);
        }
    }

    private static void writeInHalves(Scenario scenario, OutputStream out) throws IOException {
        out.write(DATA, 0, HALF);
        out.flush();
        scenario.work();
        out.write(DATA, HALF, DATA.length - HALF);
    }
}
