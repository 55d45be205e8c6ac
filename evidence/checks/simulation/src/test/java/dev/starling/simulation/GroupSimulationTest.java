package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Publication;
import dev.starling.srp.ClusterKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

@Tag("large")
class GroupSimulationTest {
    private static final ClusterKeys KEYS = ClusterKeys.derive("club", "secret");
    /** The default lifetime of a message, less the duration of a run. */
    private static final Duration LIFETIME = Duration.ofHours(12).minusMinutes(6);

    /** The messages that each member has received in any of its starts. */
    private final Map<String, Set<String>> received = new TreeMap<>();

    private final Map<String, String> authors = new TreeMap<>();
    /** The time of each publication by its author's wall clock. */
    private final Map<String, Instant> times = new TreeMap<>();

    private int published;

    @SimulationTest(
            seeds = 2,
            regressions = {
                "320",
                "227639638,crash:cat@46911+800:ann:disk:4,crash:ann@48492+1600:ann:task:1,disk-error:cat@54329+100=1:cat:receive:1,"
                        + "crash:cat@56435+100:ben:task:4,disk-error:cat@57243+100=21"
            })
    void every_stored_message_reaches_every_member_within_five_minutes_after_the_faults(Simulation simulation) {
        ClusterKeys keys = simulation.seed() % 2 == 0 ? KEYS : KEYS.strict();
        for (String name : List.of("ann", "ben", "cat")) {

            received.put(name, new TreeSet<>());
            Node member = simulation.node(
                    name,
                    node -> run(simulation, node, Operations.openWithState(node).joinGroup(keys)));
            if (keys.isStrict()) {
                // An author whose clock is far behind writes messages that have already expired, and that look like
                // replays.
                member.excludeFaults(FaultKind.CLOCK_JUMP);
            }
        }
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually(
                "all messages have arrived",
                ofMinutes(5),
                () -> received.forEach((member, texts) -> assertThat(authors.keySet().stream()
                                .filter(text -> !texts.contains(text)
                                        && !authors.get(text).equals(member)))
                        .as("missing at %s", member)
                        .isEmpty()));
    }

    private void run(Simulation simulation, Node node, PeerGroup group) {
        // A peer that restarts cannot tell a corrected clock from a long downtime, in which its stored messages expire.
        Instant expired = simulation.world().clock().instant().minus(LIFETIME);
        authors.entrySet()
                .removeIf(message -> message.getValue().equals(node.name())
                        && times.get(message.getKey()).isBefore(expired));
        Set<String> sinceStart = new HashSet<>();
        group.subscribe(message -> {
            String text = message.text().strip();
            assertThat(sinceStart.add(text))
                    .withFailMessage("%s got %s twice", node, text)
                    .isTrue();
            assertThat(message.verified()).isTrue();
            received.get(node.name()).add(text);
            simulation.sometimes("a message arrives after a restart", node.starts() > 1);
        });
        Operations operations = new Operations(simulation, node);
        while (!simulation.isHealed()) {
            String text = node + " " + published++;
            times.put(text, simulation.world().clock().instant());
            // Some messages need several packets.
            Publication publication =
                    group.publish(text + " ".repeat(node.random().nextInt(4) == 0 ? 2_000 : 0));
            if (operations
                    .attempt("publish", ofSeconds(10), publication.stored()::await)
                    .flatMap(id -> id)
                    .isPresent()) {
                node.log("published " + text);
                authors.put(text, node.name());
            }
            operations.pause(ofSeconds(20));
        }
    }
}
