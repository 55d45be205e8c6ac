package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.PeerGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;

@Tag("large")
class KeyRotationSimulationTest {
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret").strict();
    private static final GroupKeys NEXT = GroupKeys.derive("club", "next").strict();
    private static final GroupKeys FORGED = GroupKeys.derive("club", "forged").strict();

    private final List<Node> members = new ArrayList<>();
    private final Set<Node> informed = new HashSet<>();
    private final Set<Node> rotated = new HashSet<>();

    @SimulationTest(seeds = 2)
    void the_keys_of_the_owner_reach_exactly_the_members_that_it_names(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Node owner = simulation.node("owner", node -> rotate(simulation, node, join(node), NEXT));
        Bytes ownerKey = owner.identity().publicKey();
        members.addAll(variety.nodes(
                "member",
                1,
                2,
                node -> listen(node, ownerKey, keys -> {
                    assertThat(keys).isEqualTo(NEXT);
                    informed.add(node);
                })));
        simulation.node("excluded", node -> {
            PeerGroup group = listen(node, ownerKey, keys -> {
                throw new AssertionError("an excluded member has received new keys");
            });
            rotate(simulation, node, group, FORGED);
        });
        simulation.runWithFaults(ofSeconds(45));
        simulation.eventually(
                "the members have the new keys",
                ofMinutes(5),
                () -> assertThat(informed).containsAll(members));
        Baseline.checkGroups(simulation);
    }

    private static PeerGroup join(Node node) {
        return Operations.openWithState(node).joinGroup(KEYS);
    }

    private static PeerGroup listen(Node node, Bytes ownerKey, Consumer<GroupKeys> handler) {
        PeerGroup group = join(node);
        group.onRotation(ownerKey, handler);
        return group;
    }

    /** Sends new keys until the message is stored, and never again after that. */
    private void rotate(Simulation simulation, Node node, PeerGroup group, GroupKeys next) {
        Operations operations = new Operations(simulation, node);
        while (!rotated.contains(node)) {
            operations.pause(ofSeconds(10));
            List<Bytes> named =
                    members.stream().map(one -> one.identity().publicKey()).toList();
            Optional<Bytes> id = operations
                    .attempt("rotate", ofSeconds(10), group.rotate(next, named).stored()::await)
                    .flatMap(stored -> stored);
            if (id.isPresent()) {
                node.log("the new keys are stored");
                rotated.add(node);
            }
        }
    }
}
