package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.StateFolder;
import dev.starling.peer.Connection;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.sim.PortMappingSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Each test has only one mechanism that can recover, so that no fallback hides its failure, and requires the best state afterwards. */
@Tag("large")
class RecoverySimulationTest {
    private static final Duration TIMEOUT = ofSeconds(10);
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";

    /** The longer period outlasts a reservation, which is valid for an hour. */
    @SimulationTest(
            seeds = 2,
            regressions =
                    "140,kill:seed@29176+1214,kill:seed@30668+1214,slow-tasks:seed@30668+1214=328,kill:seed@33679+1214")
    void an_idle_host_behind_a_nat_regains_its_relay_reservation(Simulation simulation) {
        Variety variety = new Variety(simulation);
        NatKind nat = variety.oneOf("NAT", List.of(NatKind.PRC, NatKind.PRC_PRC, NatKind.SYM));
        Node home = simulation.node("home", nat, node -> serve(variety, node));
        simulation.runWithFaults(ofMinutes(1), ofMinutes(70));
        Node caller = simulation.node("caller", NatKind.OPEN, variety::openPeer);
        simulation.eventually("a new peer reaches the host through the relay", ofMinutes(3), () -> {
            simulation.world().run(ofSeconds(2));
            dial(caller, addresses(home, /* relayed= */ true));
        });
        Baseline.check(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = {
                "31,partition:client+seed/server@7245+12000,partition:client/seed@25854+7000,partition:server/client@47578+12422",
                "299,partition:client/server@5910+9000,slow-tasks:client@19176+19021=635,partition:client/server@33795+11000",
                "126887365,address-change:client@9460"
            })
    void a_path_that_is_in_use_becomes_direct_again(Simulation simulation) {
        Variety variety = new Variety(simulation);
        List<NatKind> cones = List.of(NatKind.OPEN, NatKind.FULL, NatKind.PRC, NatKind.PRC);
        Node server =
                simulation.node("server", variety.oneOf("NAT of the server", cones), node -> serve(variety, node));
        Node client = simulation.node("client", variety.oneOf("NAT of the client", cones), node -> {
            Peer peer = variety.openPeer(node);
            Operations operations = new Operations(simulation, node);
            while (true) {
                operations
                        .attempt("connect", TIMEOUT, timeout -> peer.connect(server.peerId(), timeout))
                        .ifPresent(connection -> operations.attempt("ping", TIMEOUT, connection::ping));
                operations.pause(ofSeconds(3));
            }
        });
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("a direct connection works", ofMinutes(10), () -> {
            simulation.world().run(ofSeconds(2));
            Connection connection = client.peer().orElseThrow().connect(server.peerId(), TIMEOUT);
            assertThat(connection.relayed()).as("relayed").isFalse();
            connection.ping(TIMEOUT);
        });
        Baseline.check(simulation);
    }

    /** The host has no relay, and a symmetric NAT admits no other inbound connection. */
    @SimulationTest(seeds = 2)
    void a_port_mapping_is_renewed_and_restored(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Duration lease = variety.oneOf("lease", List.of(ofMinutes(1), ofMinutes(5)));
        PortMappingSupport router = PortMappingSupport.GRANTED.leaseMax(lease);
        simulation.seedNode().excludeFaults(FaultKind.values());
        simulation.world().natPortMapping(variety.chooses("PCP") ? router : router.withoutPcp());
        Node home = simulation.node(
                "home",
                NatKind.SYM,
                node -> node.register(simulation
                        .world()
                        .peer(
                                node.identity(),
                                options -> options.srp(false)
                                        .listen(TCP)
                                        .mapPorts(true)
                                        .onPortMapping(node::log))));
        simulation.runWithFaults(ofMinutes(2), ofMinutes(15));
        Node caller = simulation.node("caller", NatKind.OPEN, variety::openPeer);
        simulation.eventually("the host advertises an address that works", lease.plusMinutes(5), () -> {
            simulation.world().run(ofSeconds(5));
            dial(caller, addresses(home, /* relayed= */ false));
        });
        Baseline.check(simulation);
    }

    /** A peer starts libp2p when the application first uses it. */
    private static void serve(Variety variety, Node node) {
        variety.openPeer(node).handle("/unused/1.0.0", Stream::close);
    }

    private static List<Multiaddr> addresses(Node node, boolean relayed) {
        return node.peer().orElseThrow().addresses().stream()
                .filter(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT) == relayed)
                .toList();
    }

    private static void dial(Node caller, List<Multiaddr> addresses) {
        assertThat(addresses).as("the advertised addresses").isNotEmpty();
        caller.peer().orElseThrow().dialNewConnection(addresses, TIMEOUT).ping(TIMEOUT);
    }

    @SimulationTest(seeds = 2)
    void the_hosts_of_a_local_network_find_each_other_again_by_multicast_dns(Simulation simulation) {
        Variety variety = new Variety(simulation);
        int count = variety.between("hosts", 2, 4);
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node.Program program = node -> node.register(simulation
                .world()
                .peer(
                        node.identity(),
                        options ->
                                options.srp(false).listen("/ip4/0.0.0.0/tcp/0").mdns(true)));
        List<Node> hosts = new ArrayList<>(List.of(simulation.node("host1", NatKind.PRC, program)));
        simulation.world().run(ofSeconds(1));
        while (hosts.size() < count) {
            simulation.world().nextInSameLan(hosts.getFirst().peer().orElseThrow());
            hosts.add(simulation.node("host" + (hosts.size() + 1), NatKind.PRC, program));
        }
        simulation.runWithFaults(ofMinutes(1), ofMinutes(10));
        simulation.eventually("each host reaches the others by their ids", ofMinutes(5), () -> {
            simulation.world().run(ofSeconds(5));
            for (Node from : hosts) {
                Peer peer = from.peer().orElseThrow();
                hosts.stream()
                        .filter(to -> !to.equals(from))
                        .forEach(to -> peer.connect(to.peerId(), TIMEOUT).ping(TIMEOUT));
            }
        });
        Baseline.check(simulation);
    }

    /** No node has a bootstrap peer or a store, so a restarted one could not join again. */
    @SimulationTest(
            seeds = 2,
            excludedFaults = {FaultKind.CRASH, FaultKind.CRASH_DURING_WRITE, FaultKind.KILL})
    void a_routing_table_fills_again_without_a_bootstrap_peer(Simulation simulation) {
        Variety variety = new Variety(simulation);
        int count = variety.between("nodes", 2, 4);
        simulation.seedNode().excludeFaults(FaultKind.values());
        Map<Node, Dht> tables = new HashMap<>();
        List<Node> nodes = IntStream.rangeClosed(1, count)
                .mapToObj(number -> simulation.node("node" + number, NatKind.OPEN, node -> {
                    Peer peer = node.register(simulation
                            .world()
                            .peer(node.identity(), options -> options.srp(false).listen(TCP)));
                    Dht dht = Dht.on(peer, DhtOptions.forProtocolPrefix("/test").mode(DhtOptions.Mode.SERVER));
                    tables.put(node, dht);
                    Operations operations = new Operations(simulation, node);
                    while (!simulation.isHealed()) {
                        // The query runs only once, because no caller waits for it.
                        var _ = dht.findClosestPeers(Bytes.utf8(node.name()));
                        operations.pause(ofSeconds(5));
                    }
                }))
                .toList();
        simulation.world().run(ofSeconds(1));
        nodes.stream().skip(1).forEach(node -> dial(node, addresses(nodes.getFirst(), /* relayed= */ false)));
        Runnable full =
                () -> nodes.forEach(node -> assertThat(tables.get(node).status().routingTableSize())
                        .as("the table of %s", node)
                        .isEqualTo(count - 1));
        simulation.eventually("the tables fill", ofMinutes(2), full::run);
        simulation.runWithFaults(ofMinutes(2));
        // The queries that were running end, and the status catches up.
        simulation.world().run(ofMinutes(1));
        simulation.eventually("the tables are full again", ofMinutes(4), full::run);
        Baseline.check(simulation);
    }

    /** No other peer has the messages, so only the store can bring them back. */
    @SimulationTest(
            seeds = 2,
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR,
                FaultKind.UNORDERED_DISK
            })
    void a_lone_member_keeps_its_stored_messages_and_stores_the_others_once_the_disk_works(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Map<Bytes, String> stored = new LinkedHashMap<>();
        Node ann = simulation.node("ann", NatKind.OPEN, node -> {
            StateFolder folder = StateFolder.open(node.folder(), node::log);
            PeerGroup group = node.register(
                            simulation.world().peer(node.identity(), options -> options.store(folder.store())))
                    .joinGroup("club", "secret");
            Operations operations = new Operations(simulation, node);
            while (!simulation.isHealed()) {
                String text = "at " + simulation.now();
                group.publish(text).stored().onValue(id -> stored.put(id, text));
                operations.pause(ofSeconds(1));
            }
        });
        simulation.runWithFaults(ofSeconds(30));
        // The store retries a failed write within a minute, and then has what it has kept in memory too.
        simulation.world().run(ofSeconds(70));
        int cached = ann.peer().orElseThrow().status().cachePackets();
        ann.crash(ofSeconds(1));
        simulation.world().run(ofSeconds(2));
        PeerGroup group = ann.peer().orElseThrow().joinGroup("club", "secret");
        assertThat(ann.peer().orElseThrow().status().cachePackets())
                .as("the cached packets after a power cut")
                .isEqualTo(cached);
        simulation.sometimes("a message is stored", !stored.isEmpty());
        stored.forEach((id, text) ->
                assertThat(group.fetch(id).await(TIMEOUT).map(Message::text)).contains(text));
        Baseline.check(simulation);
    }
}
