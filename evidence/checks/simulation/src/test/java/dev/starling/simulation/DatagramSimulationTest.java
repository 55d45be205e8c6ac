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
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DatagramSimulationTest {
    /** The time for which a sender uses one connection without interruption. */
    private static final class Flow {
        Optional<Duration> shortestDelay = Optional.empty();
    }

    private record Sent(Duration time, Flow flow) {}

    /** The socket's maximum delay, and a margin for the drift that it allows. */
    private static final Duration QUEUING_MAX = ofMillis(600);

    private final Map<String, Flow> flows = new HashMap<>();
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<Long, Sent> inFlight = new HashMap<>();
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

    /**
     * Under packet delay, a sender alternates between flows faster than this test can follow, and a sleep of less than a second is not
     * detected. The regression opens a flow behind the retransmissions of a relay.
     */
    @SimulationTest(
            seeds = 3,
            excludedFaults = {FaultKind.PACKET_DELAY, FaultKind.SUSPENSION},
            regressions =
                    "227639617,address-change:bob@2249,partition:ann+bob/seed@10818+7000,partition:bob/seed@21107+5893,"
                            + "one-way-partition:seed/bob@29419+6581")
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
        Optional<Connection> before = Optional.empty();
        flows.put(node.name(), new Flow());
        while (!stopped) {
            simulation.world().sleep(ofMillis(100));
            Optional<Connection> connection =
                    socket.connection(nodes.get(otherName).peerId());
            if (!connection.equals(before)) {
                flows.put(node.name(), new Flow());
                before = connection;
            }
            inFlight.put(++sent, new Sent(simulation.now(), flows.get(node.name())));
            socket.send(nodes.get(otherName).peerId(), payload(sent));
            connection
                    .map(Connection::relayed)
                    .ifPresent(relayed -> simulation.sometimes(relayed ? "a relayed flow" : "a direct flow", true));
        }
    }

    /** Without synchronized clocks, a receiver cannot tell the shortest delay of a flow from the path's travel time. */
    private static boolean mayBeTravelTime(Duration delay, Flow flow) {
        return delay.minus(flow.shortestDelay.orElse(delay)).compareTo(QUEUING_MAX) <= 0;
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
        Sent departure = inFlight.remove(number);
        Duration delay = simulation.now().minus(departure.time());
        // A queued datagram may have taken the sender's next flow.
        boolean travelTime = mayBeTravelTime(delay, departure.flow()) || mayBeTravelTime(delay, flows.get(sender));
        if (departure.flow().shortestDelay.orElse(delay).compareTo(delay) >= 0) {
            departure.flow().shortestDelay = Optional.of(delay);
        }
        if (!travelTime && delay.compareTo(longestDelay) > 0) {
            longestDelay = delay;
            simulation.log("datagram " + number + " from " + sender + " took " + delay.toMillis() + " ms");
        }
        if (simulation.isHealed()) {
            recovered.add(sender);
        }
    }
}
