package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.sockets.PeerServerSocketFactory;
import dev.starling.sockets.PeerSocketFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** HTTP and {@code java.net} sockets over streams. Both sides pause in the middle of their data, so that faults can truncate it. */
@Tag("large")
class ServicesSimulationTest {
    private static final String PROTOCOL = "/x/echo";
    private static final int TIMEOUT_MS = (int) Echoes.TIMEOUT.toMillis();

    private int handlers;

    @SimulationTest(seeds = 2)
    void a_truncated_http_body_never_looks_complete_and_no_handler_is_left(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Echoes echoes = new Echoes(simulation);
        Node server = simulation.node(
                "server",
                node -> PeerHttpServer.start(variety.openPeer(node), caller -> true)
                        .route("/echo", exchange -> {
                            handlers++;
                            try {
                                byte[] body = exchange.body().readAllBytes();
                                assertThat(exchange.query()).contains(Integer.toString(body.length));
                                writeInHalves(
                                        simulation, node, exchange.respondStreaming(200, lengthOf(node, body)), body);
                            } finally {
                                handlers--;
                            }
                        }));
        List<Node> clients = variety.nodes("client", 1, 2, node -> {
            PeerHttpClient client = PeerHttpClient.on(variety.openPeer(node));
            echoes.repeat(node, data -> {
                try (PeerHttpResponse response = client.send(PeerHttpRequest.to(server.peerId(), "/echo?" + data.length)
                        .method("POST")
                        .body(lengthOf(node, data), out -> writeInHalves(simulation, node, out, data))
                        .timeout(Echoes.TIMEOUT))) {
                    if (response.status() != 200) {
                        assertThat(response.status())
                                .as("the status of a stalled request")
                                .isEqualTo(408);
                        throw new IOException("the server has timed out");
                    }
                    return response.bytes();
                }
            });
        });
        run(simulation, echoes, clients);
    }

    /** Half of the bodies are chunked. */
    private static long lengthOf(Node node, byte[] body) {
        return node.random().nextBoolean() ? body.length : -1;
    }

    @SimulationTest(seeds = 2)
    void a_socket_that_is_cut_off_throws_instead_of_reaching_its_end(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Echoes echoes = new Echoes(simulation);
        Node server = simulation.node("server", node -> {
            ServerSocket listener = PeerServerSocketFactory.of(variety.openPeer(node), PROTOCOL, caller -> true)
                    .createServerSocket(0);
            while (true) {
                Socket socket = listener.accept();
                simulation.world().spawn("echo", () -> echo(simulation, node, socket));
            }
        });
        List<Node> clients = variety.nodes("client", 1, 2, node -> {
            PeerSocketFactory sockets = PeerSocketFactory.of(variety.openPeer(node), server.peerId(), PROTOCOL);
            echoes.repeat(node, data -> {
                try (Socket socket = sockets.createSocket("server", 1)) {
                    socket.setSoTimeout(TIMEOUT_MS);
                    writeInHalves(simulation, node, socket.getOutputStream(), data);
                    socket.shutdownOutput();
                    return socket.getInputStream().readAllBytes();
                }
            });
        });
        run(simulation, echoes, clients);
    }

    private void echo(Simulation simulation, Node node, Socket socket) {
        handlers++;
        try (socket) {
            // Like a TCP socket, this one is reset if it is closed with a linger time of zero.
            socket.setSoLinger(true, 0);
            socket.setSoTimeout(TIMEOUT_MS);
            writeInHalves(
                    simulation,
                    node,
                    socket.getOutputStream(),
                    socket.getInputStream().readAllBytes());
            socket.setSoLinger(false, 0);
        } catch (IOException e) {
            node.log("a connection failed: " + e.getMessage());
        } finally {
            handlers--;
        }
    }

    private static void writeInHalves(Simulation simulation, Node node, OutputStream out, byte[] data)
            throws IOException {
        int half = data.length / 2;
        out.write(data, 0, half);
        out.flush();
        new Operations(simulation, node).pause(ofMillis(700));
        out.write(data, half, data.length - half);
    }

    private void run(Simulation simulation, Echoes echoes, List<Node> clients) {
        echoes.runWithFaults(clients);
        simulation.eventually("all handlers end", ofMinutes(2), () -> handlers == 0);
        Baseline.check(simulation);
    }
}
