package raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.encoding.PeerId;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks Raft's safety properties and the results that the clients get. */
class RaftTest {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final List<PeerId> members = new ArrayList<>();
    private final Map<Integer, String> leaders = new HashMap<>();
    private final Map<Integer, String> entries = new HashMap<>();
    private int started;
    private int acknowledged;
    private boolean writerDone;
    private boolean readerDone;

    @SimulationTest(seeds = 3)
    void the_servers_agree_and_each_addition_counts_once(Simulation simulation) {
        for (String name : List.of("a", "b", "c")) {
            members.add(simulation.node(name, node -> serve(simulation, node)).peerId());
        }
        simulation.node("writer", node -> write(simulation, node));
        simulation.node("reader", node -> read(simulation, node));
        simulation.sometimes("the leader changes", () -> leaders.size() > 1);
        simulation.runWithFaults(Duration.ofMinutes(1));
        simulation.sometimes("ten adds during the faults", acknowledged >= 10);
        simulation.eventually("a write and a read succeed", Duration.ofMinutes(2), () -> readerDone);
    }

    private void write(Simulation simulation, Node node) {
        Client client = new Client(simulation.world(), node.openPeer(), members);
        boolean last = false;
        while (!last) {
            last = simulation.isHealed();
            int value = client.add(node.starts(), ++started);
            node.log("add returned " + value);
            assertTrue(value > acknowledged, "an acknowledged add was lost: " + value + " after " + acknowledged);
            assertTrue(value <= started, "the counter is " + value + " after " + started + " adds");
            acknowledged = value;
            simulation.world().sleep(INTERVAL);
        }
        writerDone = true;
    }

    private void read(Simulation simulation, Node node) {
        Client client = new Client(simulation.world(), node.openPeer(), members);
        while (!readerDone) {
            boolean last = writerDone;
            int least = acknowledged;
            int value = client.get();
            assertTrue(value >= least, "stale read: " + value + " after " + least + " was acknowledged");
            readerDone = last;
            simulation.world().sleep(INTERVAL);
        }
    }

    private void serve(Simulation simulation, Node node) {
        Server.Observer observer = new Server.Observer() {
            @Override
            public void elected(int term) {
                node.log("leader of term " + term);
                assertNull(leaders.put(term, node.name()), "two leaders in term " + term);
            }

            @Override
            public void applied(int index, String entry) {
                entries.putIfAbsent(index, entry);
                assertEquals(entries.get(index), entry, "the servers differ at index " + index);
            }

            @Override
            public void halt(IOException cause) {
                node.log("halts: " + cause.getMessage());
                node.kill(Duration.ofSeconds(1));
            }
        };
        try {
            new Server(simulation.world(), node.openPeer(), members, node.folder(), observer).start();
        } catch (IOException e) {
            observer.halt(e);
        }
    }
}
