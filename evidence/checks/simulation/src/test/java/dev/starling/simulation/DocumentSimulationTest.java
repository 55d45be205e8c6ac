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
import java.time.Duration;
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
        converge(simulation, Variety.none(simulation), ofMinutes(1));
    }

    @SimulationTest(seeds = 2)
    void replicas_converge_although_they_are_closed_and_opened_again(Simulation simulation) {
        converge(simulation, new Variety(simulation), ofSeconds(15));
    }

    private void converge(Simulation simulation, Variety variety, Duration period) {
        List<String> names = List.of("ann", "ben", "cat").subList(0, variety.between("replicas", 2, 3));
        for (String name : names) {
            simulation.node(name, node -> edit(simulation, variety, node));
        }
        simulation.runWithFaults(period);
        simulation.eventually("the replicas are equal and complete", ofMinutes(3), () -> {
            List<String> first = words("ann");
            assertThat(first).doesNotHaveDuplicates().containsAll(stored);
            names.stream()
                    .skip(1)
                    .forEach(name ->
                            assertThat(words(name)).as("the words of %s", name).isEqualTo(first));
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
        Node ann = simulation.node("ann", node -> edit(simulation, Variety.none(simulation), node));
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

    private void edit(Simulation simulation, Variety variety, Node node) {
        replicas.remove(node.name());
        boolean closes = variety.chooses(node + " closes");
        Documents documents =
                Documents.on(variety.openPeer(node, Operations.withState(node))).onProblem(node::log);
        OpenDocument replica = documents.open("notes", "secret");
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
            if (closes && !simulation.isHealed() && node.random().nextInt(3) == 0) {
                node.log("closes the document and opens it again");
                replicas.remove(node.name());
                replica.close();
                replica = documents.open("notes", "secret");
                replicas.put(node.name(), replica);
            }
        }
    }
}
