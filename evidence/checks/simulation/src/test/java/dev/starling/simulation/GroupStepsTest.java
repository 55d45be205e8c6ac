package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

/** The messages of a group other than its publications. Groups have only one transport, so one seed is enough. */
@Tag("large")
@Tag("steps")
final class GroupStepsTest {
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret").strict();
    private static final GroupKeys NEXT = GroupKeys.derive("club", "next").strict();

    /** Nothing is retransmitted, so one fault may lose one exchange. */
    @SimulationTest(everyStep = true)
    void unicasts_and_responses_arrive_whole_and_at_most_once_and_a_later_exchange_succeeds(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        List<String> received = new ArrayList<>();
        Map<Node, PeerGroup> groups = new HashMap<>();
        String padding = ".".repeat(1_500);
        Node.Program member = node -> {
            PeerGroup group = node.openPeer().joinGroup(KEYS);
            group.onUnicast(message -> received.add(message.text()));
            group.onQuery(question -> Optional.of(question.json().toArray()));
            groups.put(node, group);
        };
        Node ben = scenario.node("ben", member);
        Node ann = scenario.node("ann", member);
        scenario.warmUp();
        Bytes recipient = ben.peer().orElseThrow().srpId();
        Consumer<String> exchange = name -> {
            PeerGroup group = groups.get(ann);
            group.sendUnicast(recipient, "event", (name + padding).getBytes(UTF_8));
            try (Subscription _ = group.query(
                    "{\"" + name + "\":1}",
                    answer -> received.add(answer.payload().text()))) {
                simulation.world().sleep(ofSeconds(1));
            }
        };
        ann.host().spawn("exchange", () -> {
            scenario.awaitFaults();
            exchange.accept("first");
        });
        List<String> first = List.of("first" + padding, "{\"first\":1}");
        scenario.run(ofSeconds(2), ofSeconds(1), () -> {
            int losses = scenario.hadRestart() ? 2 : simulation.injectedFaults().isEmpty() ? 0 : 1;
            assertThat(received).hasSizeGreaterThanOrEqualTo(first.size() - losses);
        });
        simulation.world().run(ofSeconds(30));
        assertThat(received).doesNotHaveDuplicates().isSubsetOf(first);
        received.clear();
        exchange.accept("later");
        assertThat(received).containsExactlyInAnyOrder("later" + padding, "{\"later\":1}");
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
    }

    @SimulationTest(everyStep = true)
    void a_stored_rotation_reaches_the_named_member_whichever_side_restarts(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        List<GroupKeys> rotated = new ArrayList<>();
        List<Bytes> named = new ArrayList<>();
        Node owner = scenario.node("owner", node -> {
            PeerGroup group = scenario.openWithState(node).joinGroup(KEYS);
            scenario.awaitFaults();
            scenario.complete(
                    "rotate",
                    () -> assertThat(group.rotate(NEXT, named).stored().await(ofMinutes(1)))
                            .isPresent());
        });
        Node member = scenario.node("member", node -> {
            scenario.openWithState(node)
                    .joinGroup(KEYS)
                    .onRotation(owner.identity().publicKey(), keys -> {
                        scenario.work();
                        rotated.add(keys);
                    });
        });
        named.add(member.identity().publicKey());
        scenario.warmUp()
                .run(ofSeconds(2), ofMinutes(3), () -> assertThat(rotated).containsOnly(NEXT));
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
    }
}
