package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.sim.NatKind;
import dev.starling.sim.PortMappingSupport;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** Peers find each other from their very first packet, and reach the best path that their NATs allow. */
final class ConnectStepsTest {
    private static final String UNUSED = "/unused/1.0.0";

    private boolean connected;

    @EveryStep
    void one_connect_reaches_a_peer_behind_a_nat_and_leads_to_a_direct_connection(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        Node server = simulation.node(
                "server", NatKind.PRC, node -> scenario.openPeer(node).handle(UNUSED, Stream::close));
        Node client = simulation.node("client", NatKind.PRC, node -> {
            Peer peer = scenario.openPeer(node);
            simulation.world().sleep(ofSeconds(1));
            peer.connect(server.peerId(), ofMinutes(1));
            connected = true;
        });
        scenario.run(ofSeconds(6), ofMinutes(2), () -> {
            assertThat(connected).isTrue();
            assertThat(client.peer()
                            .orElseThrow()
                            .connect(server.peerId(), Scenario.TIMEOUT)
                            .relayed())
                    .isFalse();
        });
        Baseline.check(simulation);
    }

    @EveryStep
    void a_reservation_is_made_and_a_circuit_carries_the_streams_of_two_callers(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        Node server = simulation.node(
                "server",
                NatKind.SYM,
                node -> scenario.openPeer(node).handle(UNUSED, stream -> {
                    byte[] request = stream.readAll(100);
                    scenario.work();
                    stream.write(request);
                }));
        Node.Program caller = node -> {
            Peer peer = scenario.openPeer(node);
            simulation.world().sleep(ofSeconds(1));
            scenario.complete(node.name(), () -> {
                Pending<Connection> connecting = peer.connectAsync(server.peerId(), ofMinutes(1));
                node.cancelWith("cancel", connecting::cancel);
                try (Stream stream =
                        connecting.await(ofMinutes(2)).orElseThrow().open(UNUSED)) {
                    stream.write(Scenario.bytes(100, node));
                    stream.closeWrite();
                    assertThat(stream.readAll(100)).isEqualTo(Scenario.bytes(100, node));
                }
            });
        };
        simulation.node("ann", NatKind.SYM, caller);
        simulation.node("ben", NatKind.SYM, caller).excludeFaults(FaultKind.values());
        scenario.run(ofSeconds(4), ofMinutes(1), () -> {
            assertThat(scenario.completed()).hasSize(2);
            assertThat(server.peer().orElseThrow().addresses())
                    .anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
        });
        Baseline.check(simulation);
    }

    @EveryStep
    void a_port_mapping_is_made_and_renewed(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        PortMappingSupport router = PortMappingSupport.GRANTED.leaseMax(ofMinutes(1));
        simulation.world().natPortMapping(simulation.seed() % 2 == 0 ? router : router.withoutPcp());
        Node home = simulation.node(
                "home", NatKind.SYM, node -> scenario.openAlone(node, options -> options.mapPorts(true)));
        Node caller = scenario.node("caller", scenario::openAlone);
        simulation.runWithFaults(ofSeconds(45));
        simulation.world().run(ofSeconds(25));
        caller.peer()
                .orElseThrow()
                .connect(home.peer().orElseThrow().addresses(), Scenario.TIMEOUT)
                .ping(Scenario.TIMEOUT);
        Baseline.check(simulation);
    }

    @EveryStep
    void peers_in_one_lan_find_each_other_without_a_seed(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Runnable lan = SharingUser.newLan(simulation);
        lan.run();
        Node server = scenario.node(
                "server",
                node -> scenario.openAlone(node, options -> options.mdns(true).dialMdnsPeers(true)));
        lan.run();
        Node client = scenario.node(
                "client",
                node -> scenario.openAlone(node, options -> options.mdns(true).dialMdnsPeers(true)));
        scenario.run(
                ofSeconds(3),
                ofMinutes(1),
                () -> assertThat(client.peer().orElseThrow().connections())
                        .extracting(Connection::remote)
                        .contains(server.peerId()));
        Baseline.check(simulation);
    }

    @EveryStep
    void a_connected_peer_learns_the_protocols_that_another_has_and_adds(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> {
            Peer peer = scenario.openAlone(node);
            simulation.world().sleep(ofSeconds(1));
            peer.handle(UNUSED, Stream::close);
        });
        Node client = scenario.node("client", node -> {
            Peer peer = scenario.openAlone(node);
            scenario.twiceAtMost("connect", () -> peer.connect(scenario.address(server)));
        });
        scenario.run(ofSeconds(3), ofMinutes(1), () -> {
            Connection connection = client.peer().orElseThrow().connect(scenario.address(server));
            assertThat(((HostConnection) connection).supportsProtocol(UNUSED)).isTrue();
        });
        Baseline.check(simulation);
    }

    @EveryStep
    void datagrams_arrive_whole_and_at_most_once_and_their_flow_recovers(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Set<Integer> received = new TreeSet<>();
        Node server = scenario.node("server", node -> {
            PeerDatagramSocket socket = PeerDatagramSocket.bind(scenario.openAlone(node), UNUSED);
            while (true) {
                byte[] payload = socket.receive().payload();
                assertThat(payload).isEqualTo(Scenario.bytes(payload.length, payload.length));
                assertThat(received.add(payload.length))
                        .as("the datagram is new")
                        .isTrue();
            }
        });
        AtomicInteger length = new AtomicInteger(2_000);
        scenario.node("client", node -> {
            Peer peer = scenario.openAlone(node);
            PeerDatagramSocket socket = PeerDatagramSocket.bind(peer, UNUSED);
            scenario.twiceAtMost("connect", () -> peer.connect(scenario.address(server)));
            while (!connected) {
                socket.send(server.peerId(), Scenario.bytes(length.incrementAndGet(), length));
                simulation.world().sleep(ofMillis(700));
            }
        });
        simulation.runWithFaults(ofSeconds(2));
        int sent = length.get();
        simulation.eventually(
                "a new datagram arrives",
                scenario.mayFail() ? Scenario.TIMEOUT : ofSeconds(2),
                () -> assertThat(received).anyMatch(one -> one > sent));
        connected = true;
        Baseline.check(simulation);
    }
}
