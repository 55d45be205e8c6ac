// From docs/tutorials/find-a-bug.md
import static dev.starling.junit.FaultKind.CRASH;
import static dev.starling.junit.FaultKind.KILL;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.List;

public class FixedOrdersTest {
    static final RpcMethod<String, String> APPEND = RpcMethod.of("/orders/1.0.0", RpcCodec.text(), RpcCodec.text());

    final List<String> orders = new ArrayList<>();
    final List<String> copy = new ArrayList<>();

    void runBackup(Node node) {
        APPEND.serve(node.openPeer(), caller -> true, (order, call) -> {
            node.log("received " + order);
            if (!copy.contains(order)) {
                copy.add(order);
            }
            return "stored";
        });
    }

    void runShop(Node node, Node backup, Simulation simulation) throws InterruptedException {
        Peer peer = node.openPeer();
        boolean copied = true;
        while (!copied || !simulation.isHealed()) {
            if (copied) {
                orders.add("order " + orders.size());
            }
            try {
                APPEND.call(peer, backup.peerId(), orders.getLast(), ofSeconds(3));
                copied = true;
            } catch (PeerException e) {
                node.log("will retry " + orders.getLast() + " after " + e.code());
                copied = false;
            }
            Thread.sleep(1000);
        }
    }

    // Both lists are only in memory, so this application does not claim to survive crashes.
    @SimulationTest(simulateThreads = true, seeds = 50, excludedFaults = {CRASH, KILL})
    void the_backup_is_a_copy(Simulation simulation) {
        Node backup = simulation.node("backup", this::runBackup);
        simulation.node("shop", node -> runShop(node, backup, simulation));

        simulation.invariant("the backup has no extra orders", () -> copy.size() <= orders.size());
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("the copy is complete", ofMinutes(2), () -> assertEquals(orders, copy));
    }
}
