package dev.starling.simulation;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Two replicas converge without a later edit or a third replica, and a stored edit is never lost. */
final class DocumentStepsTest {
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret");

    private final Map<String, OpenDocument> replicas = new TreeMap<>();
    private final Set<String> stored = new TreeSet<>();
    private int edits;

    @EveryStep
    void replicas_exchange_their_offline_edits_and_deletions_when_they_meet(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        converge(
                simulation,
                scenario,
                node -> {
                    Documents documents =
                            Documents.on(scenario.openWithState(node)).onProblem(unused -> {});
                    OpenDocument replica = open(node, documents);
                    scenario.complete(node.name(), () -> store(node, replica, 0));
                    node.cancelWith("close and open", () -> {
                        replicas.remove(node.name());
                        replica.close();
                        open(node, documents);
                    });
                },
                () -> {});
    }

    @EveryStep
    void connected_replicas_get_the_last_edit_whether_it_is_published_or_only_announced(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        converge(
                simulation,
                scenario,
                node -> {
                    OpenDocument replica = open(
                            node, Documents.on(scenario.openWithState(node)).onProblem(unused -> {}));
                    scenario.awaitFaults();
                    scenario.complete(
                            node.name(), () -> store(node, replica, node.name().equals("ben") ? 50_000 : 0));
                    node.cancelWith("edit again", () -> store(node, replica, 0));
                },
                scenario::warmUp);
    }

    @EveryStep
    void replicas_converge_through_a_group_alone(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        converge(
                simulation,
                scenario,
                node -> {
                    node.excludeFaults(FaultKind.DISK_ERROR, FaultKind.DISK_FULL, FaultKind.CRASH_DURING_WRITE);
                    Peer peer = node.openPeer(Operations.withState(node)
                            .andThen(options -> options.gate((address, id, direction) -> false)));
                    OpenDocument replica = open(node, Documents.on(peer).onProblem(unused -> {}))
                            .replicateThrough(peer.joinGroup(KEYS));
                    scenario.awaitFaults();
                    scenario.complete(node.name(), () -> store(node, replica, 2_000));
                },
                scenario::warmUp);
    }

    @EveryStep
    void an_edit_that_is_reported_as_synchronized_is_at_the_neighbour(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        scenario.node("reader", node -> open(node, Documents.on(scenario.openPeer(node))))
                .excludeFaults(FaultKind.CRASH, FaultKind.KILL);
        scenario.node("writer", node -> {
            OpenDocument replica = open(node, Documents.on(scenario.openPeer(node)));
            scenario.awaitFaults();
            for (String line : List.of("first", "second")) {
                simulation
                        .world()
                        .spawn(
                                line,
                                () -> scenario.complete(line, () -> {
                                    replica.edit(
                                            document -> document.text("text").insert(0, line + "\n"));
                                    assertThat(replica.awaitSynced(ofMinutes(1)))
                                            .isTrue();
                                    assertThat(lines("reader")).contains(line);
                                }));
                simulation.world().sleep(ofMillis(50));
            }
        });
        scenario.warmUp()
                .run(
                        ofSeconds(4),
                        ofMinutes(1),
                        () -> assertThat(scenario.completed()).hasSize(2));
        Baseline.check(simulation);
    }

    /** The deleted padding makes a snapshot replace the journal. */
    @EveryStep
    void a_lone_replica_keeps_its_stored_edits_through_a_reopening_and_a_snapshot(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node ann = scenario.node("ann", node -> {
            node.excludeFaults(
                    FaultKind.PACKET_LOSS, FaultKind.DIAL_FAILURE, FaultKind.STREAM_RESET, FaultKind.CONNECTION_RESET);
            node.host().disconnect(ofHours(1));
            Documents documents = Documents.on(scenario.openWithState(node)).onProblem(unused -> {});
            for (int round = 0; round < 3; round++) {
                scenario.complete("round " + round, () -> {
                    try (OpenDocument replica = documents.open("notes", "secret")) {
                        store(node, replica, 400_000);
                        replica.edit(document -> document.text("padding").delete(0, 400_000));
                        store(node, replica, 0);
                    }
                });
            }
            open(node, documents);
        });
        scenario.run(
                ofSeconds(3),
                ofMinutes(2),
                () -> assertThat(scenario.completed()).hasSize(3));
        ann.crash(ofSeconds(1));
        simulation.world().run(ofSeconds(2));
        assertThat(lines("ann")).doesNotHaveDuplicates().containsAll(stored);
        // The replica is offline, and so keeps looking for its seed.
        Baseline.check(
                simulation,
                () -> {},
                List.of("internal.host.libp2p.BootstrapDialer", "internal.host.libp2p.NameResolver"));
    }

    private void converge(Simulation simulation, Scenario scenario, Node.Program program, Runnable beforeFaults) {
        Node ann = scenario.node("ann", program);
        scenario.node("ben", program)
                .excludeFaults(FaultKind.DISK_ERROR, FaultKind.DISK_FULL, FaultKind.CRASH_DURING_WRITE);
        beforeFaults.run();
        scenario.run(ofSeconds(5), ofMinutes(2), () -> {
            assertThat(scenario.completed()).hasSize(2);
            assertThat(lines("ann")).doesNotHaveDuplicates().containsAll(stored).isEqualTo(lines("ben"));
            assertThat(replicas.values().stream()
                            .map(replica -> replica.withLock(CRDT::digest))
                            .distinct())
                    .hasSize(1);
        });
        Baseline.checkIdle(simulation);
        Baseline.checkDisconnected(simulation, () -> {}, List.of());
        // The nodes are offline now, so the received edits can only come from the disk.
        ann.crash(ofSeconds(1));
        simulation.world().run(ofSeconds(2));
        assertThat(lines("ann")).containsAll(stored);
        Baseline.checkClosed(simulation);
    }

    private OpenDocument open(Node node, Documents documents) {
        OpenDocument replica = documents.open("notes", "secret");
        replicas.put(node.name(), replica);
        return replica;
    }

    private void store(Node node, OpenDocument replica, int padding) throws IOException {
        String line = node.name() + edits++;
        replica.edit(document -> {
            document.text("text").insert(0, "x" + line + "\n");
            document.text("padding").insert(0, ".".repeat(padding));
        });
        replica.edit(document ->
                document.text("text").delete(document.text("text").toString().indexOf("x" + line), 1));
        if (!replica.awaitStored(ofMinutes(1))) {
            throw new IOException("the edit is not stored");
        }
        stored.add(line);
    }

    private List<String> lines(String name) {
        assertThat(replicas).containsKey(name);
        return replicas.get(name)
                .withLock(document -> document.text("text").toString().lines().toList());
    }
}
