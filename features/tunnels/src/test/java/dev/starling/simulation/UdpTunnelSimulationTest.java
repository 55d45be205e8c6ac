package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.Forwarding;
import dev.starling.net.tunnel.MemoryUdpSockets;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.peer.Peer;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class UdpTunnelSimulationTest {
    private static final TunnelAddress ADDRESS = TunnelAddress.udp("127.0.0.1", 5300);

    private enum Ending {
        IDLE,
        CLOSED,
        REVOKED
    }

    private record Client(Node node, int port) {}

    private record Request(Client client, ByteBuffer payload, boolean healed) {}

    private final List<Request> requests = new ArrayList<>();
    private final Set<Integer> served = new HashSet<>();
    private final Set<Integer> answered = new HashSet<>();
    private final Set<Client> recovered = new HashSet<>();
    private final Map<Node, MemoryUdpSockets> sockets = new LinkedHashMap<>();
    private final Map<Node, Forwarding> forwardings = new LinkedHashMap<>();
    private Exposure exposure;
    private boolean revoked;
    private boolean stopped;

    @SimulationTest(seeds = 2)
    void each_client_gets_only_its_own_responses_at_most_once_and_every_session_ends(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Duration timeout = variety.oneOf("session timeout", List.of(ofSeconds(3), ofSeconds(20)));
        int clients = variety.between("clients", 1, 3);
        Node desktop = simulation.node("desktop", node -> expose(simulation, node, variety.openPeer(node), timeout));
        List<Node> laptops = variety.nodes("laptop", 1, 2, node -> {
            Tunnels tunnels = Tunnels.on(variety.openPeer(node));
            sockets.put(node, MemoryUdpSockets.install(simulation.world(), tunnels, timeout, (to, payload) -> {
                checkResponse(new Client(node, to.getPort()), payload);
            }));
            forward(simulation, node, tunnels, desktop, clients);
        });
        variety.runWithFaults(ofSeconds(30));
        simulation.eventually(
                "each client gets a new response",
                ofMinutes(2),
                () -> assertThat(recovered).hasSize(clients * laptops.size()));

        Ending ending = variety.oneOf("ending", List.of(Ending.values()));
        if (ending == Ending.REVOKED) {
            exposure.allow(caller -> false);
            revoked = true;
            assertThat(exposure.connections())
                    .as("the connections after the revocation")
                    .isZero();
            simulation.world().run(ofSeconds(3));
        }
        stopped = true;
        if (ending == Ending.CLOSED) {
            forwardings.values().forEach(Forwarding::close);
        }
        simulation.eventually("all sessions have ended", timeout.plusSeconds(10), () -> {
            assertThat(exposure.connections()).as("the exposed connections").isZero();
            assertThat(sockets.get(desktop).held())
                    .as("the target's reader and sockets")
                    .isOne();
            assertThat(forwardings.values()).allMatch(forwarding -> forwarding.connections() == 0);
        });
        exposure.close();
        forwardings.values().forEach(Forwarding::close);
        Baseline.check(
                simulation,
                () -> sockets.forEach((node, local) -> assertThat(local.held())
                        .as("the readers and sockets of %s", node)
                        .isZero()));
    }

    @EveryStep
    void a_session_begins_and_ends_whichever_step_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Duration timeout = ofSeconds(3);
        Node desktop = scenario.node("desktop", node -> expose(simulation, node, scenario.openPeer(node), timeout));
        scenario.node("laptop", node -> {
            Tunnels tunnels = Tunnels.on(scenario.openPeer(node));
            sockets.put(
                    node,
                    MemoryUdpSockets.install(
                            simulation.world(),
                            tunnels,
                            timeout,
                            (to, payload) -> checkResponse(new Client(node, to.getPort()), payload)));
            scenario.awaitFaults();
            forward(simulation, node, tunnels, desktop, 2);
        });
        scenario.warmUp()
                .run(ofSeconds(3), Duration.ZERO, () -> assertThat(requests).isNotEmpty());
        simulation.eventually("each client gets a new response", ofMinutes(1), () -> recovered.size() == 2);
        stopped = true;
        simulation.eventually(
                "all sessions have ended",
                timeout.plusSeconds(10),
                () -> exposure.connections() == 0 && sockets.get(desktop).held() == 1);
        forwardings.values().forEach(Forwarding::close);
        Baseline.check(simulation);
    }

    /** Exposes an echo server that sometimes stops during the faults. */
    private void expose(Simulation simulation, Node node, Peer peer, Duration timeout) {
        Tunnels tunnels = Tunnels.on(peer);
        Map<InetSocketAddress, Client> sessions = new HashMap<>();
        MemoryUdpSockets local = MemoryUdpSockets.install(simulation.world(), tunnels, timeout, (source, payload) -> {
            assertThat(revoked)
                    .withFailMessage("a revoked caller has reached the server")
                    .isFalse();
            Client client = checkIntactAndNew(payload, served).client();
            assertThat(sessions.computeIfAbsent(source, first -> client))
                    .as("the client of a session")
                    .isEqualTo(client);
            assertThat(exposure.callerAt(source)).contains(client.node().peerId());
        });
        sockets.put(node, local);
        exposure = tunnels.expose("echo", ADDRESS, caller -> true);
        while (!simulation.isHealed()) {
            local.serverRuns(node.random().nextInt(5) > 0);
            new Operations(simulation, node).pause(ofSeconds(2));
        }
        local.serverRuns(true);
    }

    /** Sends the clients' requests, and sometimes replaces the forwarding during the faults. */
    private void forward(Simulation simulation, Node node, Tunnels tunnels, Node desktop, int clients) {
        Multiaddr remote = Multiaddr.parse("/p2p/" + desktop.peerId());
        forwardings.put(node, tunnels.forward(tunnels.service(remote, "echo"), ADDRESS));
        while (!stopped) {
            // Some datagrams need several fragments.
            byte[] payload = new byte[node.random().nextInt(5) == 0 ? 3_000 : 64];
            node.random().nextBytes(payload);
            Client client = new Client(node, 1 + node.random().nextInt(clients));
            requests.add(
                    new Request(client, ByteBuffer.wrap(payload).putInt(0, requests.size()), simulation.isHealed()));
            sockets.get(node).sendFrom(client.port(), payload.clone());
            new Operations(simulation, node).pause(ofMillis(500));
            if (!simulation.isHealed() && node.random().nextInt(40) == 0) {
                forwardings.get(node).close();
                forwardings.put(node, tunnels.forward(tunnels.service(remote, "echo"), ADDRESS));
            }
        }
    }

    private void checkResponse(Client receiver, byte[] payload) {
        Request request = checkIntactAndNew(payload, answered);
        assertThat(receiver).as("the receiver of a response").isEqualTo(request.client());
        if (request.healed()) {
            recovered.add(receiver);
        }
    }

    private Request checkIntactAndNew(byte[] payload, Set<Integer> seen) {
        int number = ByteBuffer.wrap(payload).getInt();
        assertThat(ByteBuffer.wrap(payload))
                .as("datagram %d", number)
                .isEqualTo(requests.get(number).payload());
        assertThat(seen.add(number)).as("datagram %d is new", number).isTrue();
        return requests.get(number);
    }
}
