package register;

import static dev.starling.junit.FaultKind.DISK_ERROR;
import static dev.starling.junit.FaultKind.DISK_FULL;

import dev.starling.encoding.PeerId;
import dev.starling.junit.Node;
import dev.starling.junit.OperationHistory;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.rpc.RpcException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Checks that the register is linearizable and becomes available again. The store does not handle disk errors. */
class RegisterTest {
    private final List<Node> servers = new ArrayList<>();
    private final Set<String> finishedClients = new TreeSet<>();

    @SimulationTest(
            seeds = 3,
            excludedFaults = {DISK_FULL, DISK_ERROR})
    void the_register_recovers_when_all_servers_return(Simulation simulation) {
        run(simulation, 0);
    }

    /** In MicroRaft 0.7, a restarted follower whose pre-vote was rejected never starts an election, so this test fails. */
    @EnabledIfSystemProperty(named = "failover", matches = "true")
    @SimulationTest(
            excludedFaults = {DISK_FULL, DISK_ERROR})
    void the_register_recovers_without_one_server(Simulation simulation) {
        run(simulation, 1);
    }

    private void run(Simulation simulation, int lostServers) {
        OperationHistory<String, String> history =
                OperationHistory.linearizable(simulation, "the register", Server.INITIAL_VALUE, (value, request) -> {
                    String next = request.equals(Server.GET) ? value : request;
                    return new OperationHistory.Step<>(next, next);
                });
        for (String name : List.of("a", "b", "c")) {
            servers.add(simulation.node(name, node -> Server.start(node.openPeer(), serverIds(), node.folder())));
        }
        for (String name : List.of("x", "y")) {
            simulation.node(name, node -> runClient(node, simulation, history));
        }
        simulation.tolerateLossOf(lostServers, servers);
        simulation.runWithFaults(Duration.ofMinutes(1));
        simulation.eventually("both clients get a response", Duration.ofMinutes(3), () -> finishedClients.size() == 2);
    }

    private List<PeerId> serverIds() {
        return servers.stream().map(Node::peerId).toList();
    }

    private void runClient(Node node, Simulation simulation, OperationHistory<String, String> history)
            throws InterruptedException {
        Peer peer = node.openPeer();
        int leader = 0;
        for (int i = 0; !finishedClients.contains(node.name()); i++) {
            boolean last = simulation.isHealed();
            String request = last || node.random().nextBoolean() ? Server.GET : node.name() + node.starts() + "." + i;
            OperationHistory.Call<String> call = history.begin(node.name(), request);
            try {
                call.complete(Server.REQUEST.call(peer, serverIds().get(leader), request, Duration.ofSeconds(3)));
                if (last) {
                    finishedClients.add(node.name());
                }
            } catch (RpcException | PeerException e) {
                if (request.equals(Server.GET)
                        || (e instanceof RpcException error && error.code().equals(Server.NOT_LEADER))) {
                    call.fail();
                }
                leader = (leader + 1) % servers.size();
            }
            Thread.sleep(500);
        }
    }
}
