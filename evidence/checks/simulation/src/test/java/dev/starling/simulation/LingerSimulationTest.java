package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;

@Tag("large")
class LingerSimulationTest {
    /** The texts whose writer has closed without a warning or an exception. */
    private final List<String> promised = new ArrayList<>();

    private Predicate<String> arrived = text -> false;
    private int written;
    private boolean done;

    /** The other nodes get no faults, because the crash of a holder may lose what it has confirmed. */
    @SimulationTest(
            seeds = 4,
            regressions = {"10,kill:writer@13132+54", "20270108005,outage:writer@32323+100"})
    void what_a_close_does_not_log_arrives(Simulation simulation) {
        SharedData data = new Variety(simulation).oneOf("data", List.of(SharedData.values()));
        simulation.seedNode().excludeFaults(FaultKind.values());
        simulation.node("reader", node -> arrived = data.read(node.openPeer())).excludeFaults(FaultKind.values());
        // A wrong clock makes records and messages expire early.
        simulation
                .node("writer", node -> write(simulation, node, data))
                .excludeFaults(FaultKind.CLOCK_SKEW, FaultKind.CLOCK_JUMP);
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("a close succeeds after the faults", ofMinutes(2), () -> done);
        simulation.eventually(
                "all promised texts have arrived",
                ofMinutes(2),
                () -> assertThat(arrived).acceptsAll(promised));
        Baseline.check(simulation);
    }

    private void write(Simulation simulation, Node node, SharedData data) {
        Operations operations = new Operations(simulation, node);
        while (!done) {
            operations.pause(ofSeconds(3));
            List<String> losses = new ArrayList<>();
            String text = "<" + written++ + ">";
            try (Peer peer = node.openPeer(options -> options.protocol(SharedData.logLosses(losses::add)))) {
                data.write(peer, text);
            } catch (PeerException e) {
                assertThat(e.subcode()).contains("incomplete");
                losses.add(e.toString());
            }
            node.log("wrote " + text + " " + losses);
            if (losses.isEmpty()) {
                promised.add(text);
                done = simulation.isHealed();
            }
        }
        node.openPeer();
    }
}
