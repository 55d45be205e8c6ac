package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.GossipConfig;
import dev.starling.encoding.PeerId;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.sim.NatKind;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;

@Tag("large")
class TopicSimulationTest {
    private static final List<String> NAMES =
            List.of("ann", "ben", "cat", "dan", "eve", "fay", "gus", "hal", "ida", "jon", "kim", "leo", "max", "ned");

    private final Map<String, PeerId> authors = new HashMap<>();
    private final Set<String> workingPaths = new TreeSet<>();

    @SimulationTest(seeds = 2)
    void messages_arrive_at_most_once_and_all_members_hear_each_other_within_two_minutes_after_the_faults(
            Simulation simulation) {
        Variety variety = new Variety(simulation);
        // Eight members have more neighbours than a mesh needs, and fourteen more than it holds.
        int members = variety.oneOf("members", List.of(2, 2, 2, 3, 3, 3, 8, NAMES.size()));
        int paths = members * (members - 1);
        NAMES.subList(0, members)
                .forEach(name -> simulation.node(name, node -> join(simulation, variety, node, paths)));
        variety.runWithFaults(ofMinutes(1));
        simulation.eventually(
                "each member hears the others",
                ofMinutes(2),
                () -> assertThat(workingPaths).hasSize(paths));
        Baseline.check(simulation);
    }

    /**
     * The faults last longer than the cache of seen messages, after which only sequence numbers detect a replay. A neighbour of the author
     * recognizes its restart, so one member refuses the author's connections and gets only forwarded messages.
     */
    @SimulationTest(
            seeds = 2,
            faults = {FaultKind.CLOCK_JUMP, FaultKind.KILL},
            regressions = "184,none")
    void a_restart_with_a_corrected_clock_does_not_silence_an_author(Simulation simulation) {
        Variety variety = Variety.none(simulation);
        simulation.seedNode().excludeFaults(FaultKind.values());
        Optional<PeerId> ann = Optional.of(simulation
                .node("ann", node -> join(simulation, variety, node, 6))
                .peerId());
        simulation
                .node("ben", NatKind.OPEN, node -> join(simulation, variety, node, 6))
                .excludeFaults(FaultKind.values());
        simulation
                .node("cat", node -> {
                    Peer peer =
                            node.openPeer(options -> options.gate((address, remote, outbound) -> !remote.equals(ann)));
                    join(simulation, variety, node, peer, 6);
                })
                .excludeFaults(FaultKind.values());
        simulation.runWithFaults(ofMinutes(3));
        simulation.eventually(
                "each member hears the others",
                ofMinutes(3),
                () -> assertThat(workingPaths).hasSize(6));
        Baseline.check(simulation);
    }

    private void join(Simulation simulation, Variety variety, Node node, int paths) {
        join(simulation, variety, node, variety.openPeer(node), paths);
    }

    private void join(Simulation simulation, Variety variety, Node node, Peer peer, int paths) {
        Gossip gossip = variety.chooses("no flood publishing at " + node)
                ? Gossip.on(peer, GossipConfig.DEFAULT.floodPublish(false))
                : Gossip.on(peer);
        boolean leaves = variety.chooses(node + " leaves");
        Topic topic = subscribe(simulation, node, gossip);
        while (workingPaths.size() < paths) {
            new Operations(simulation, node).pause(ofSeconds(5));
            String text = node + " " + authors.size() + (simulation.isHealed() ? " healed" : "");
            authors.put(text, node.peerId());
            topic.publish(text);
            if (leaves && !simulation.isHealed() && node.random().nextInt(5) == 0) {
                topic.close();
                new Operations(simulation, node).pause(ofSeconds(2));
                topic = subscribe(simulation, node, gossip);
            }
        }
    }

    private Topic subscribe(Simulation simulation, Node node, Gossip gossip) {
        Topic topic = gossip.topic("news");
        Set<String> received = new HashSet<>();
        topic.subscribe(message -> {
            assertThat(received.add(message.text()))
                    .withFailMessage("%s got %s twice", node, message.text())
                    .isTrue();
            assertThat(message.from()).contains(authors.get(message.text()));
            simulation.sometimes(
                    "a message is forwarded", !message.from().orElseThrow().equals(message.via()));
            if (message.text().endsWith("healed")) {
                workingPaths.add(message.text().substring(0, 3) + " to " + node);
            }
        });
        return topic;
    }
}
