package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The workload of a feature that carries bytes. An exchange returns exactly what it has sent, or fails, and works again after the faults. */
final class Echoes {
    static final Duration TIMEOUT = ofSeconds(20);
    static final int BYTES_MAX = 400_000;

    /** Sends data and returns the whole response. */
    interface Exchange {
        byte[] run(byte[] data) throws IOException;
    }

    private final Simulation simulation;
    private final Set<Node> recovered = new HashSet<>();

    Echoes(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Repeats an exchange in a node's task, until one that began after the faults has succeeded. */
    void repeat(Node node, Exchange exchange) {
        while (!recovered.contains(node)) {
            boolean healed = simulation.isHealed();
            // Some exchanges exceed the initial flow-control window.
            byte[] data = new byte[node.random().nextInt(1, node.random().nextInt(16) == 0 ? BYTES_MAX : 5_000)];
            node.random().nextBytes(data);
            try {
                assertThat(Arrays.mismatch(exchange.run(data), data))
                        .as("the first wrong or missing byte of a response that looked complete")
                        .isEqualTo(-1);
                if (healed) {
                    recovered.add(node);
                }
            } catch (IOException | PeerException e) {
                node.log("an exchange of " + data.length + " bytes failed: " + e.getMessage());
                simulation.sometimes("an exchange fails", true);
            }
            new Operations(simulation, node).pause(ofSeconds(2));
        }
    }

    /** Injects the faults, and requires that these clients recover. */
    void runWithFaults(List<Node> clients) {
        simulation.runWithFaults(ofSeconds(40));
        simulation.eventually(
                "each client completes a new exchange",
                ofMinutes(3),
                () -> assertThat(recovered).containsAll(clients));
    }
}
