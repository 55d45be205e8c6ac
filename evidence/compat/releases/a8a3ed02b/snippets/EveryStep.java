// From docs/reference/simulation-tests.md
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

public class EveryStep {
    @SimulationTest(simulateThreads = true, everyStep = true)
    void an_order_is_stored(Simulation simulation) {
        var order = RpcMethod.of("/order/1.0.0", RpcCodec.text(), RpcCodec.text());
        Set<String> stored = new HashSet<>();
        simulation.seedNode().excludeFaults(FaultKind.values());
        Node shop = simulation.node("shop", NatKind.OPEN,
                node -> order.serve(node.openPeer(), caller -> true, (item, call) -> "new: " + stored.add(item)));
        simulation.world().run(Duration.ofSeconds(3)); // The shop starts without faults.
        simulation.node("buyer", NatKind.OPEN, node -> {
            Peer peer = node.openPeer();
            for (int attempt = 0; attempt < 2; attempt++) {
                var call = order.callAsync(peer, shop.peerId(), "tea", Duration.ofSeconds(30));
                node.cancelWith("give up", call::cancel);
                try {
                    call.await(Duration.ofMinutes(1));
                    return;
                } catch (PeerException e) {
                    simulation.world().sleep(Duration.ofSeconds(5));
                }
            }
        });
        simulation.runWithFaults(Duration.ofSeconds(2));
        simulation.eventually("the order is stored", Duration.ofMinutes(1), () -> stored.contains("tea"));
    }
}
