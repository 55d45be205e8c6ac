package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class ConnectSimulationTest {
    private boolean connected;

    @SimulationTest(
            seeds = 2,
            regressions = {
                "55,clock-skew:client@0=200,clock-skew:client@0=-1800,packet-loss:client@429+7075=21,"
                        + "pause:client@823+7147,slow-dns:client@14326+5674=9000,packet-loss:client@15671+1839=8,"
                        + "connection-reset:client@18664,address-change:client@18950",
                "263,address-change:client@219,address-change:client@968,packet-delay:client@4621+13290=200,"
                        + "connection-reset:client@7442,connection-reset:client@8058,"
                        + "packet-delay:client@10982+6792=100,address-change:client@15108,address-change:client@19149,"
                        + "address-change:client@19325"
            })
    void one_connect_by_peer_id_outlasts_all_faults_of_the_caller(Simulation simulation) {
        Node server = simulation.node("server", Node::openPeer).excludeFaults(FaultKind.values());
        simulation.seedNode().excludeFaults(FaultKind.values());
        awaitReachable(simulation, server);
        simulation.node("client", node -> {
            connected = false;
            Peer peer = node.openPeer(
                    options -> options.security(List.of(node.random().nextBoolean() ? "tls" : "noise")));
            peer.connect(server.peerId(), ofMinutes(2));
            connected = true;
        });
        simulation.runWithFaults(ofSeconds(20));
        simulation.eventually("the client is connected", ofSeconds(30), () -> connected);
        Baseline.check(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "99,clock-jump:client@1+62342=-466000,clock-jump:client@49+92404=78629000,"
                    + "clock-jump:seed@219+1251=88429000,clock-jump:client@494+30783=23164000,"
                    + "clock-jump:seed@3005+25331=-995000,clock-jump:seed@43518+1839=-7000,"
                    + "clock-jump:client@56020+21144=-25000,clock-jump:seed@76782+43218=-7271000,"
                    + "clock-jump:client@78052+30251=4071000,clock-jump:seed@83577+314=332000,"
                    + "clock-jump:client@116378+3622=-4000,clock-jump:seed@117154+2846=-12000",
            faults = {FaultKind.CLOCK_SKEW, FaultKind.CLOCK_JUMP, FaultKind.SLOW_DNS})
    void wrong_clocks_and_slow_name_servers_fail_no_dial(Simulation simulation) {
        Multiaddr seed =
                Multiaddr.parse("/dns4/" + simulation.bootstrapAddress().replace(":", "/tcp/") + "/p2p/"
                        + simulation.seedNode().peerId());
        simulation.node("client", node -> {
            String security = node.random().nextBoolean() ? "tls" : "noise";
            Peer peer = node.register(
                    simulation.world().peer(node.identity(), options -> options.security(List.of(security))));
            while (!simulation.isHealed()) {
                // The slowest name server takes 20 s, and two of them can follow each other.
                peer.dialNewConnection(List.of(seed), ofSeconds(50)).close();
                new Operations(simulation, node).pause(ofSeconds(20));
            }
            connected = true;
        });
        simulation.runWithFaults(ofMinutes(2));
        simulation.eventually("the last dial has ended", ofMinutes(2), () -> connected);
        Baseline.check(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "11,outage:server@4+38923,outage:server@1603+706,outage:server@4908+40092,"
                    + "pause:server@15197+8582,pause:server@24189+20322,pause:server@25361+2792,"
                    + "outage:server@26569+18431,outage:server@28598+400,outage:server@29438+1571,"
                    + "outage:server@32995+12005,outage:server@44999+1",
            faults = {FaultKind.SUSPENSION, FaultKind.PAUSE, FaultKind.OUTAGE})
    void a_connect_waits_for_a_silent_peer_that_has_a_reservation(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node server = simulation.node("server", Node::openPeer);
        awaitReachable(simulation, server);
        simulation
                .node("client", node -> {
                    // The relay has not noticed the silence yet. Later it would reject the request.
                    new Operations(simulation, node).pause(ofSeconds(2));
                    node.openPeer().connect(server.peerId(), ofMinutes(3));
                    connected = true;
                })
                .excludeFaults(FaultKind.values());
        simulation.runWithFaults(ofSeconds(45));
        simulation.eventually("the client is connected", ofSeconds(90), () -> connected);
        Baseline.check(simulation);
    }

    @SimulationTest(seeds = 2)
    void concurrent_connects_succeed_after_others_were_abandoned_or_closed(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Node server = simulation.node("server", node -> variety.openPeer(node).handle("/idle/1.0.0", stream -> {}));
        int tasks = variety.between("tasks", 1, 3);
        Duration timeout = variety.oneOf("timeout", List.of(ofSeconds(10), ofMillis(500), ofMillis(50)));
        Set<String> succeeded = new HashSet<>();
        List<Node> clients = variety.nodes("client", 1, 2, node -> {
            Peer peer = variety.openPeer(node);
            for (int task = 0; task < tasks; task++) {
                String name = node + " " + task;
                simulation.world().spawn(name, () -> {
                    while (!connects(node, peer, server, simulation.isHealed(), timeout)) {
                        new Operations(simulation, node).pause(ofSeconds(6));
                    }
                    succeeded.add(name);
                });
            }
        });
        simulation.runWithFaults(ofSeconds(20));
        simulation.eventually(
                "each task has connected", ofMinutes(2), () -> succeeded.size() == clients.size() * tasks);
        Baseline.check(simulation);
    }

    /** Returns true for a working connection after the faults. Before that, the caller is impatient and closes its connection. */
    private static boolean connects(Node node, Peer peer, Node server, boolean healed, Duration impatient) {
        try {
            Connection connection = peer.connect(server.peerId(), healed ? ofSeconds(30) : impatient);
            assertThat(connection.remote()).isEqualTo(server.peerId());
            if (healed) {
                connection.ping(ofSeconds(10));
            } else {
                connection.close();
            }
            return healed;
        } catch (PeerException e) {
            node.log(e.code() + ": " + e.getMessage());
            return false;
        }
    }

    private static void awaitReachable(Simulation simulation, Node server) {
        simulation.eventually(
                "the server is reachable",
                ofMinutes(1),
                () -> server.peer()
                        .filter(peer -> peer.awaitReachable(ofSeconds(30)))
                        .isPresent());
    }
}
