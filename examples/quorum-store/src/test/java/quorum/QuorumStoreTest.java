package quorum;

import dev.starling.encoding.PeerId;
import dev.starling.junit.OperationHistory;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks only what the clients see: each key behaves like a single variable. */
class QuorumStoreTest {
    private sealed interface Request {}

    private record Get() implements Request {}

    private record Put(int value) implements Request {}

    private static final List<String> KEYS = List.of("w", "x", "y", "z");

    private final List<PeerId> replicas = new ArrayList<>();
    private final List<PeerId> clients = new ArrayList<>();
    private OperationHistory<Request, Integer> history;
    private int writes;
    private int finished;

    private static OperationHistory.Step<Integer, Integer> register(int state, Request request) {
        return switch (request) {
            case Get() -> new OperationHistory.Step<>(state, state);
            case Put(int value) -> new OperationHistory.Step<>(value, null);
        };
    }

    @SimulationTest(seeds = 3)
    void reads_and_writes_are_linearizable(Simulation simulation) {
        history = OperationHistory.linearizable(simulation, "the store", 0, QuorumStoreTest::register);
        for (String name : List.of("a", "b", "c")) {
            replicas.add(simulation.node(name, this::serve).peerId());
        }
        for (String name : List.of("client1", "client2")) {
            clients.add(simulation.node(name, node -> work(simulation, node)).peerId());
        }
        simulation.runWithFaults(Duration.ofMinutes(1));
        simulation.eventually("each client reads and writes all keys", Duration.ofMinutes(5), () -> finished == clients.size());
    }

    private void serve(Node node) {
        try {
            new Replica(node.folder()).start(node.openPeer(), clients);
        } catch (IOException e) {
            node.log("cannot start: " + e.getMessage());
            node.kill(Duration.ofSeconds(1));
        }
    }

    private void work(Simulation simulation, Node node) {
        Client client = new Client(simulation.world(), node.openPeer(), replicas);
        while (!simulation.isHealed()) {
            String key = KEYS.get(node.random().nextInt(KEYS.size()));
            attempt(node, client, key, node.random().nextInt(3) == 0 ? new Put(++writes) : new Get());
            simulation.world().sleep(Duration.ofMillis(node.random().nextInt(1000)));
        }
        for (String key : KEYS) {
            while (!attempt(node, client, key, new Get()) || !attempt(node, client, key, new Put(++writes))) {
                simulation.world().sleep(Duration.ofSeconds(1));
            }
        }
        finished++;
    }

    private boolean attempt(Node node, Client client, String key, Request request) {
        OperationHistory.Call<Integer> call = history.begin(node.name(), key, request);
        try {
            switch (request) {
                case Get() -> call.complete(client.get(key));
                case Put(int value) -> {
                    client.put(key, value);
                    call.complete(null);
                }
            }
            return true;
        } catch (Client.NoQuorumException e) {
            node.log(request + " on " + key + ": " + e.getMessage());
            if (!e.mayTakeEffect()) {
                call.fail();
            }
            return false;
        }
    }
}
