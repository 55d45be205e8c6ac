package dev.starling.simulation;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DocumentSimulationTest {
    /** Some runs have more members than a topic's mesh has on average, and some more than it has at most. */
    private static final List<Integer> FURTHER_MEMBERS = List.of(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6, 12);

    private final Map<String, OpenDocument> replicas = new TreeMap<>();
    private final Set<String> stored = new TreeSet<>();
    private int edits;
    private boolean showsPresence;
    private boolean hasBulk;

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
        List<String> names =
                new ArrayList<>(List.of("ann", "ben", "cat").subList(0, variety.between("replicas", 2, 3)));
        IntStream.range(0, variety.oneOf("further replicas", FURTHER_MEMBERS))
                .forEach(number -> names.add("member" + (char) ('A' + number)));
        showsPresence = variety.chooses("presence");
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
            assertThat(replicas.values().stream()
                            .map(replica -> replica.withLock(CRDT::digest))
                            .distinct())
                    .hasSize(1);
            if (showsPresence) {
                replicas.forEach((name, replica) -> assertThat(
                                replica.presence().states().values())
                        .as("the users at %s", name)
                        .extracting(state -> state.get("name"))
                        .containsExactlyInAnyOrderElementsOf(names));
            }
        });
        Baseline.check(simulation);
    }

    @SimulationTest(
            requireSometimes = true,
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
        Baseline.check(simulation);
    }

    private List<String> words(String name) {
        assertThat(replicas).containsKey(name);
        return replicas.get(name)
                .withLock(document -> document.text("text").toString().lines().toList());
    }

    private OpenDocument open(Documents documents, Node node) {
        OpenDocument replica = documents.open("notes", "secret");
        replicas.put(node.name(), replica);
        if (showsPresence) {
            replica.presence().setLocalState(Map.of("name", node.name()));
        }
        return replica;
    }

    /** Exceeds the size of a topic message or of a part, and the number of deleted ranges that one answer lists. */
    private static void addBulk(Variety variety, OpenDocument replica) {
        int bytes = variety.oneOf("bytes of the attachment", List.of(0, 0, 60_000, 1_200_000));
        int deletions = variety.oneOf("deleted ranges", List.of(0, 600));
        if (bytes > 0) {
            replica.edit(document ->
                    document.array("attachment").push(new byte[bytes / 2], "x".repeat(bytes / 2), new byte[bytes / 2]));
        }
        if (deletions > 0) {
            replica.edit(document -> document.text("draft").insert(0, "xy".repeat(deletions)));
            replica.edit(document -> IntStream.range(0, deletions)
                    .forEach(at -> document.text("draft").delete(at, 1)));
        }
    }

    private void edit(Simulation simulation, Variety variety, Node node) {
        replicas.remove(node.name());
        boolean closes = variety.chooses(node + " closes");
        Documents documents =
                Documents.on(variety.openPeer(node, Operations.withState(node))).onProblem(node::log);
        OpenDocument replica = open(documents, node);
        if (!hasBulk) {
            hasBulk = true;
            addBulk(variety, replica);
        }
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
                replica = open(documents, node);
            }
        }
    }
}
