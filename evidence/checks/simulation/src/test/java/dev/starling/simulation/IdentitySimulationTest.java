package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("large")
class IdentitySimulationTest {
    private final Map<Integer, PeerId> identities = new HashMap<>();
    private int created;

    @SimulationTest(
            seeds = 10,
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void a_stored_key_never_changes_and_an_interrupted_creation_does_not_block_the_next(Simulation simulation) {
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node user = simulation.node("user", node -> {
            while (!simulation.isHealed()) {
                try {
                    identities.put(created, load(node, created));
                    created++;
                } catch (PeerException e) {
                    node.log(String.valueOf(e.getMessage()));
                }
                simulation.world().sleep(ofSeconds(1));
            }
        });
        simulation.runWithFaults(ofSeconds(20));
        user.crash(ofSeconds(1));
        identities.put(created, load(user, created));
        identities.forEach((number, id) ->
                assertThat(load(user, number)).as("key %d", number).isEqualTo(id));
    }

    private static PeerId load(Node node, int number) {
        try (StateFolder folder = StateFolder.open(node.folder().resolve("peer" + number), node::log)) {
            return folder.storedIdentity().peerId();
        }
    }
}
