package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DocumentSimulationTest {
    private final Map<String, OpenDocument> replicas = new TreeMap<>();
    private final Set<String> stored = new TreeSet<>();
    private int edits;

    @SimulationTest(
            seeds = 2,
            regressions = "20270101035,suspension:ben@3+2602:ben:task:6,suspension:ann@235+2602:ann:receive:1,"
                    + "suspension:ben@2605+2602:ben:task:1,suspension:ann@6286+2602:ann:task:5,"
                    + "suspension:ann+ben@8692+2602:ben:task:5,suspension:ann@15803+2602,"
                    + "suspension:ann+ben@19355+2602:ben:task:5,suspension:ann+ben@24272+2602:ben:task:5,"
                    + "suspension:ben@29027+2602:ben:task:1,suspension:ann+ben@30631+2602:ann:task:5,"
                    + "suspension:ann+ben@34248+2602:ann:task:5,suspension:ben@38067+2602:ben:send:1,"
                    + "suspension:ann@40191+2602:ann:receive:2,suspension:ann@43848+2602:ann:task:5,"
                    + "suspension:ann+ben@46043+2602:ben:task:5")
    void replicas_converge_within_three_minutes_and_hold_each_stored_edit_once(Simulation simulation) {
        for (String name : List.of("ann", "ben")) {
            simulation.node(name, node -> edit(simulation, node));
        }
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("the replicas are equal and complete", ofMinutes(3), () -> {
            assertThat(words("ann"))
                    .isEqualTo(words("ben"))
                    .doesNotHaveDuplicates()
                    .containsAll(stored);
        });
        Baseline.check(simulation);
    }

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
    void a_lone_replica_keeps_its_stored_edits_on_a_failing_disk(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node ann = simulation.node("ann", node -> edit(simulation, node));
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually(
                "storing works again",
                ofMinutes(2),
                () -> replicas.containsKey("ann") && replicas.get("ann").awaitStored(ofSeconds(1)));
        ann.crash(ofSeconds(1));
        simulation.world().run(ofSeconds(2));
        assertThat(words("ann")).doesNotHaveDuplicates().containsAll(stored);
    }

    private List<String> words(String name) {
        assertThat(replicas).containsKey(name);
        return replicas.get(name)
                .withLock(document -> document.text("text").toString().lines().toList());
    }

    private void edit(Simulation simulation, Node node) {
        replicas.remove(node.name());
        OpenDocument replica = Documents.on(Operations.openWithState(node))
                .onProblem(node::log)
                .open("notes", "secret");
        replicas.put(node.name(), replica);
        while (!simulation.isHealed()) {
            String word = node.name() + edits++;
            replica.edit(document -> document.text("text").insert(0, word + "\n"));
            boolean durable = replica.awaitStored(ofSeconds(5));
            node.log(word + (durable ? " is stored" : " is not stored"));
            simulation.sometimes("an edit cannot be stored", !durable);
            if (durable) {
                stored.add(word);
            }
            new Operations(simulation, node).pause(ofSeconds(4));
        }
    }
}
