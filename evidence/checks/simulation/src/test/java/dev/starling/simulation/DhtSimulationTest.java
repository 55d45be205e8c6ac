package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.kad.wire.KadPeer;
import dev.starling.sim.MemoryStore;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DhtSimulationTest {
    private static final Multihash CONTENT = Multihash.sha2_256(Bytes.utf8("0123456789abcdef0123456789abcdef"));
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

    @SimulationTest(seeds = 2, regressions = "13")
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
    }

    private void write(Simulation simulation, Node node) {
        Dht dht = Dht.on(node.openPeer());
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
        Dht dht = Dht.on(node.openPeer());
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
