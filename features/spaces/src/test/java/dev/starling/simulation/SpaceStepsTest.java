package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.OpenDocument;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A guest joins and writes although any one step fails, and what it has stored reaches the founder and survives a power cut. */
final class SpaceStepsTest {
    /** The accounts of the streams that members keep open. */
    static final List<String> SESSIONS =
            List.of("internal.host.serving.InFlight", "internal.host.flow.OutgoingMessage");

    private final Map<String, OpenDocument> replicas = new TreeMap<>();
    private final Set<String> stored = new TreeSet<>();
    private String link = "";
    private int edits;

    @EveryStep
    void a_guest_joins_with_a_link_for_one_use_and_writes(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        scenario.node("ann", node -> {
            Spaces spaces = open(scenario, node);
            if (link.isEmpty()) {
                Space club = spaces.create("Club", "Ann");
                link = club.invite("Ben", Role.WRITER).link();
                assertThat(club.receipt().await(Receipt.Progress::saved, ofMinutes(1)))
                        .isTrue();
            }
            replicas.put("ann", spaces.list().getFirst().document("notes"));
        });
        Node ben = scenario.node("ben", node -> {
            Spaces spaces = open(scenario, node);
            scenario.awaitFaults();
            Space club = scenario.get("join", () -> spaces.join(link, ofMinutes(1)));
            OpenDocument notes = club.document("notes");
            replicas.put("ben", notes);
            scenario.complete("write", () -> write(notes));
        });
        scenario.warmUp().run(ofSeconds(5), ofMinutes(4), () -> {
            assertThat(scenario.completed()).hasSize(1);
            assertThat(replicas).containsKeys("ann", "ben");
            assertThat(lines("ann")).doesNotHaveDuplicates().containsAll(stored).isEqualTo(lines("ben"));
        });

        ben.crash(ofSeconds(1));
        replicas.remove("ben");
        simulation.eventually("the guest has started again", ofMinutes(3), () -> replicas.containsKey("ben"));
        assertThat(lines("ben")).containsAll(stored);
        Baseline.check(simulation, () -> {}, SESSIONS);
    }

    private Spaces open(Scenario scenario, Node node) {
        replicas.remove(node.name());
        return Spaces.on(scenario.openWithState(node)).onProblem(node::log);
    }

    private void write(OpenDocument notes) throws IOException {
        String line = "edit " + edits++;
        notes.edit(document -> document.text("text").insert(0, line + "\n"));
        if (!notes.awaitStored(ofMinutes(1))) {
            throw new IOException("the edit is not stored");
        }
        stored.add(line);
    }

    private List<String> lines(String name) {
        return Objects.requireNonNull(replicas.get(name))
                .withLock(document -> document.text("text").toString().lines().toList());
    }
}
