package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DhtSimulationTest {
    private static final Multihash CONTENT = Multihash.sha2_256(Bytes.utf8("0123456789abcdef0123456789abcdef"));
    private static final Multihash WITHDRAWN = Multihash.sha2_256(Bytes.utf8("fedcba9876543210fedcba9876543210"));
    private static final Duration TIMEOUT = ofSeconds(20);

    private final Set<String> paths = new HashSet<>();
    private boolean provided;
    private boolean found;
    private String finalPath = "";

    @SimulationTest(seeds = 2)
    void queries_keep_their_timeouts_and_find_the_stored_provider_and_the_latest_name_after_the_faults(
            Simulation simulation) {
        MemoryStore seedStore = new MemoryStore();
        MemoryStore serverStore = new MemoryStore();
        simulation.seedNode(seed -> seed.peer(options -> options.store(seedStore)));
        simulation.node(
                "server",
                NatKind.OPEN,
                node -> Dht.on(
                        node.openPeer(options ->
                                options.listen("/ip4/0.0.0.0/tcp/4001").store(serverStore)),
                        DhtOptions.publicIpfs().mode(DhtOptions.Mode.SERVER)));
        Node writer = simulation.node("writer", node -> write(simulation, node));
        simulation.node("reader", node -> read(simulation, node, writer.peerId()));
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("the reader finds both records", ofMinutes(3), () -> found);
        Baseline.check(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "13,slow-dns:client@2+10444=3000,outage:client@5+15245,disk-error:client@2242+726=5,"
                    + "disk-error:client@3912+47344=100,crash-during-write:client@51451+847=1,"
                    + "pause:client@54576+5424")
    void one_query_outlasts_all_faults_of_the_caller(Simulation simulation) {
        Node seed = simulation.seedNode().excludeFaults(FaultKind.values());
        simulation.node("client", node -> {
            found = false;
            Dht dht = Dht.on(node.openPeer());
            new Operations(simulation, node).pause(ofSeconds(10));
            assertThat(dht.findClosestPeers(CONTENT.bytes()).await(ofMinutes(3)))
                    .extracting(KadPeer::id)
                    .contains(seed.peerId());
            found = true;
        });
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("the query has ended", ofMinutes(1), () -> found);
        Baseline.check(simulation);
    }

    /** No node has a store, and the provider announces only at its start, so only republishing keeps a record alive. */
    @SimulationTest(
            seeds = 2,
            regressions = {
                "4,one-way-partition:server1/provider@9492+20508,silent-dns:provider@9492+20508,"
                        + "partition:server1/provider@41608+18392,connection-reset:server1@41608",
                "20270108032,suspension:server1@90182+700,suspension:server1@98333+51000,"
                        + "one-way-partition:server2/provider@469107+125000"
            })
    void a_record_is_renewed_until_it_is_withdrawn_and_then_expires_on_every_server(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Duration life = variety.oneOf("lifetime", List.of(ofSeconds(30), ofMinutes(1)));
        KadConfig config = withLifetime(life, variety.between("records of a provider", 2, 3));
        simulation.seedNode().excludeFaults(FaultKind.values());
        Map<Node, Dht> tables = new HashMap<>();
        List<Node> servers = new ArrayList<>();
        for (int number = variety.between("servers", 1, 3); number > 0; number--) {
            servers.add(simulation.node(
                    "server" + number,
                    NatKind.OPEN,
                    node -> tables.put(node, join(simulation, node, servers, config))));
        }
        Node provider = simulation.node("provider", NatKind.OPEN, node -> {
            provided = false;
            Dht dht = join(simulation, node, servers, config);
            tables.put(node, dht);
            Operations operations = new Operations(simulation, node);
            for (Multihash content : List.of(CONTENT, WITHDRAWN)) {
                while (operations
                        .attempt("provide", TIMEOUT, dht.startProviding(content)::await)
                        .isEmpty()) {
                    operations.pause(ofSeconds(2));
                }
            }
            operations.pause(life.dividedBy(2));
            dht.stopProviding(WITHDRAWN);
            provided = true;
        });
        simulation.runWithFaults(ofMinutes(1), ofMinutes(10));
        simulation.eventually("one record is withdrawn", ofMinutes(3), () -> provided);
        Node reader = simulation.node(
                "reader", NatKind.OPEN, node -> tables.put(node, join(simulation, node, servers, config)));
        simulation.world().run(life);
        simulation.eventually("each server has only the renewed record", ofMinutes(3), () -> {
            assertRecords(servers, tables, 1);
            assertThat(tables.get(reader).findProviders(CONTENT).await(TIMEOUT))
                    .extracting(KadPeer::id)
                    .containsExactly(provider.peerId());
        });
        if (variety.chooses("the provider closes")) {
            provider.peer().orElseThrow().close();
        } else {
            tables.get(provider).stopProviding(CONTENT);
        }
        simulation.eventually("all records have expired", life.multipliedBy(2).plus(TIMEOUT), () -> {
            simulation.world().run(ofSeconds(4));
            // A lone server removes expired records when it gets a request.
            assertThatThrownBy(() -> tables.get(reader).findProviders(CONTENT).await(TIMEOUT))
                    .isInstanceOfSatisfying(
                            PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.NOT_FOUND));
            assertRecords(servers, tables, 0);
        });
        Baseline.check(simulation);
    }

    /** The buckets hold three nodes, so that no node knows all others and a record is on a minority of the servers. */
    @SimulationTest(seeds = 1)
    @Tag("slow")
    void a_table_with_more_servers_than_a_bucket_holds_is_whole_after_the_faults(Simulation simulation) {
        KadConfig usual = KadConfig.DEFAULT;
        KadConfig config = usual.bucketSize(3);
        simulation.seedNode().excludeFaults(FaultKind.values());
        Map<Node, Dht> tables = new HashMap<>();
        List<Node> servers = new ArrayList<>();
        for (int number = new Variety(simulation).between("servers", 6, 8); number > 0; number--) {
            servers.add(simulation.node(
                    "server" + number,
                    NatKind.OPEN,
                    node -> tables.put(node, join(simulation, node, servers, config))));
        }
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("the other servers find a new record", ofMinutes(2), () -> {
            tables.get(servers.getFirst()).startProviding(CONTENT).await(TIMEOUT);
            for (Node reader : servers.subList(1, servers.size())) {
                assertThat(tables.get(reader).findProviders(CONTENT).await(TIMEOUT))
                        .extracting(KadPeer::id)
                        .containsExactly(servers.getFirst().peerId());
            }
        });
        Baseline.check(simulation);
    }

    static KadConfig withLifetime(Duration life, int recordsOfProvider) {
        KadConfig.Store usual = KadConfig.DEFAULT.store();
        long lifeNs = life.toNanos();
        return KadConfig.DEFAULT
                .intervalsNs(lifeNs, lifeNs / 2)
                .store(usual.recordTtlNs(lifeNs).addressTtlNs(lifeNs).providersPerSender(recordsOfProvider));
    }

    private static Dht join(Simulation simulation, Node node, List<Node> servers, KadConfig config) {
        List<String> bootstrap = servers.stream()
                .filter(server -> !server.equals(node))
                .map(server -> "/ip4/" + server.host().ip() + "/tcp/4001/p2p/" + server.peerId())
                .toList();
        Peer peer = node.register(simulation
                .world()
                .peer(
                        node.identity(),
                        options -> options.srp(false)
                                .listen("/ip4/0.0.0.0/tcp/4001")
                                .bootstrap(bootstrap)));
        DhtOptions.Mode mode = servers.contains(node) ? DhtOptions.Mode.SERVER : DhtOptions.Mode.CLIENT;
        return Dht.on(peer, DhtOptions.forProtocolPrefix("/test").mode(mode).config(config));
    }

    private static void assertRecords(List<Node> servers, Map<Node, Dht> tables, int count) {
        servers.forEach(server -> assertThat(tables.get(server).status().storedRecords())
                .as("the records on %s", server)
                .isEqualTo(count));
    }

    private void write(Simulation simulation, Node node) {
        Dht dht = Dht.on(new Variety(simulation).openPeer(node));
        Operations operations = new Operations(simulation, node);
        while (finalPath.isEmpty() || !provided) {
            if (!provided && dht.awaitAdvertisableAddress(TIMEOUT)) {
                provided = operations
                        .attempt("provide", TIMEOUT, dht.startProviding(CONTENT)::await)
                        .isPresent();
                node.log("provided: " + provided);
            }
            String path = "/ipns/example.org/" + paths.size();
            paths.add(path);
            boolean healed = simulation.isHealed();
            if (operations
                    .attempt("publish", TIMEOUT, dht.publishName(path)::await)
                    .isPresent()) {
                node.log("published " + path);
                finalPath = healed ? path : "";
            }
            operations.pause(ofSeconds(10));
        }
    }

    private void read(Simulation simulation, Node node, PeerId writer) {
        Dht dht = Dht.on(new Variety(simulation).openPeer(node));
        Operations operations = new Operations(simulation, node);
        while (!found) {
            operations.pause(ofSeconds(10));
            Optional<String> path = operations.attempt("resolve", TIMEOUT, dht.resolveName(writer)::await);
            path.ifPresent(value -> assertThat(paths).contains(value));
            path.ifPresent(value -> node.log("resolved " + value));
            Optional<List<KadPeer>> providers = operations.attempt("find", TIMEOUT, dht.findProviders(CONTENT)::await);
            providers.ifPresent(all -> assertThat(all).extracting(KadPeer::id).containsExactly(writer));
            found = providers.isPresent() && path.equals(Optional.of(finalPath));
        }
    }
}
