package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DatagramSimulationTest {
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<Long, Duration> inFlight = new HashMap<>();
    private final Set<String> recovered = new HashSet<>();
    private long sent;
    private Duration longestDelay = Duration.ZERO;
    private boolean stopped;

    @SimulationTest(seeds = 3)
    void datagrams_arrive_unchanged_and_at_most_once_and_flow_again_after_the_faults(Simulation simulation) {
        run(simulation);
        stopped = true;
        Baseline.check(simulation);
    }

    /** A flow that opens during a delay takes it for the path's travel time, and a sleeping machine's clock stands still. */
    @SimulationTest(
            seeds = 3,
            excludedFaults = {FaultKind.PACKET_DELAY, FaultKind.SUSPENSION})
    void no_datagram_is_delivered_late(Simulation simulation) {
        run(simulation);
        assertThat(longestDelay).as("the maximum delay and a relayed path").isLessThan(ofSeconds(1));
    }

    private void run(Simulation simulation) {
        nodes.put("ann", simulation.node("ann", node -> play(simulation, node, "bob")));
        nodes.put("bob", simulation.node("bob", node -> play(simulation, node, "ann")));
        simulation.runWithFaults(ofSeconds(45));
        simulation.eventually("both receive new datagrams", ofMinutes(2), () -> recovered.size() == 2);
    }

    private void play(Simulation simulation, Node node, String otherName) {
        PeerDatagramSocket socket = PeerDatagramSocket.bind(node.openPeer(), "/game/1.0.0");
        simulation.world().spawn("receiver", () -> {
            while (true) {
                check(simulation, otherName, socket.receive());
            }
        });
        while (!stopped) {
            simulation.world().sleep(ofMillis(100));
            inFlight.put(++sent, simulation.now());
            socket.send(nodes.get(otherName).peerId(), payload(sent));
            socket.connection(nodes.get(otherName).peerId())
                    .map(Connection::relayed)
                    .ifPresent(relayed -> simulation.sometimes(relayed ? "a relayed flow" : "a direct flow", true));
        }
    }

    private static byte[] payload(long number) {
        Random random = new Random(number);
        byte[] payload = new byte[number % 5 == 0 ? 3000 : 64];
        random.nextBytes(payload);
        return ByteBuffer.wrap(payload).putLong(number).array();
    }

    private void check(Simulation simulation, String sender, Datagram datagram) {
        long number = ByteBuffer.wrap(datagram.payload()).getLong();
        assertThat(datagram.sender()).isEqualTo(nodes.get(sender).peerId());
        assertThat(datagram.payload()).isEqualTo(payload(number));
        assertThat(inFlight.containsKey(number))
                .as("datagram %d is new", number)
                .isTrue();
        Duration delay = simulation.now().minus(inFlight.remove(number));
        if (delay.compareTo(longestDelay) > 0) {
            longestDelay = delay;
            simulation.log("datagram " + number + " from " + sender + " took " + delay.toMillis() + " ms");
        }
        if (simulation.isHealed()) {
            recovered.add(sender);
        }
    }
}
