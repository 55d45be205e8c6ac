package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;

@Tag("large")
class DatagramSimulationTest {
    /** The time for which a sender uses one connection, without an interruption or a sleep. */
    private static final class Flow {
        final Duration began;
        Duration lastSeen;
        Optional<Duration> shortestDelay = Optional.empty();

        Flow(Duration began) {
            this.began = began;
            lastSeen = began;
        }

        /** Without synchronized clocks, a receiver cannot tell the shortest delay of a flow from the path's travel time. */
        boolean mayBeTravelTime(Duration delay) {
            return delay.minus(shortestDelay.orElse(delay)).compareTo(QUEUING_MAX) <= 0;
        }
    }

    /** The flows and the sleeps of one run of a node's program. */
    private static final class Player {
        final List<Flow> flows = new ArrayList<>();
        Duration undetectedSleep = Duration.ZERO;
        private final Simulation simulation;
        private Optional<Connection> connection = Optional.empty();
        private Duration clockLag;

        Player(Simulation simulation) {
            this.simulation = simulation;
            clockLag = simulation.now().minus(simulation.world().elapsed());
        }

        void observe(Optional<Connection> selected) {
            if (selected.isPresent()) {
                if (!selected.equals(connection)) {
                    flows.add(new Flow(simulation.now()));
                }
                flows.getLast().lastSeen = simulation.now();
            }
            connection = selected;
        }

        /** Measures for how long the monotonic clock has stood still. Only the node's own tasks can read it. */
        void observeSleep() {
            Duration slept =
                    simulation.now().minus(simulation.world().elapsed()).minus(clockLag);
            if (slept.isPositive()) {
                clockLag = clockLag.plus(slept);
                // The other side measures the travel time again.
                connection = Optional.empty();
                if (slept.compareTo(DETECTED_SLEEP_MIN) < 0) {
                    undetectedSleep = undetectedSleep.plus(slept);
                }
            }
        }
    }

    private record Sent(Duration time, Player sender) {
        /** Returns the flows that were selected while the datagram could wait in the sender's queue. */
        List<Flow> possibleFlows() {
            return sender.flows.stream()
                    .filter(flow -> flow.lastSeen.plus(POLL_INTERVAL).compareTo(time) >= 0
                            && flow.began.compareTo(time.plus(SENDER_WAIT_MAX).plus(POLL_INTERVAL)) <= 0)
                    .toList();
        }
    }

    private static final Duration POLL_INTERVAL = ofMillis(10);
    private static final Duration SENDER_WAIT_MAX = ofMillis(250);
    private static final Duration DETECTED_SLEEP_MIN = ofSeconds(1);

    /** The socket's maximum delay, and a margin for the drift that it allows. */
    private static final Duration QUEUING_MAX = ofMillis(600);

    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<Long, Sent> inFlight = new HashMap<>();
    private final Set<String> recovered = new HashSet<>();
    private long sent;
    private Duration longestDelay = Duration.ZERO;
    private boolean stopped;

    @SimulationTest(seeds = 3)
    void datagrams_arrive_unchanged_and_at_most_once_and_flow_again_after_the_faults(Simulation simulation) {
        run(simulation, new Variety(simulation));
        stopped = true;
        Baseline.check(simulation);
    }

    /**
     * Only the two blind spots of docs/protocol/datagrams.md are exempt: the shortest delay of a flow, and the length of a sleep of less
     * than a second. The regression opens a flow behind the retransmissions of a relay.
     */
    @SimulationTest(
            seeds = 3,
            regressions =
                    "227639617,address-change:bob@2249,partition:ann+bob/seed@10818+7000,partition:bob/seed@21107+5893,"
                            + "one-way-partition:seed/bob@29419+6581")
    void no_datagram_is_delivered_late(Simulation simulation) {
        run(simulation, Variety.none(simulation));
        assertThat(longestDelay).as("the maximum delay and a relayed path").isLessThan(ofSeconds(1));
        stopped = true;
        Baseline.check(simulation);
    }

    private void run(Simulation simulation, Variety variety) {
        nodes.put("ann", simulation.node("ann", node -> play(simulation, variety, node, "bob")));
        nodes.put("bob", simulation.node("bob", node -> play(simulation, variety, node, "ann")));
        variety.runWithFaults(ofSeconds(45));
        simulation.eventually("both receive new datagrams", ofMinutes(2), () -> recovered.size() == 2);
    }

    private void play(Simulation simulation, Variety variety, Node node, String otherName) {
        Duration maxDelay =
                variety.oneOf("maximum delay of " + node, List.of(ofMillis(500), ofMillis(100), ofSeconds(2)));
        PeerDatagramSocket socket = PeerDatagramSocket.bind(variety.openPeer(node), "/game/1.0.0", maxDelay);
        Player player = new Player(simulation);
        int start = node.starts();
        poll(simulation, () -> {
            player.observe(socket.connection(nodes.get(otherName).peerId()));
            return !stopped && node.isRunning() && node.starts() == start;
        });
        simulation.world().spawn("receiver", () -> {
            while (true) {
                check(simulation, player, otherName, socket.receive());
            }
        });
        while (!stopped) {
            simulation.world().sleep(ofMillis(100));
            Optional<Connection> connection =
                    socket.connection(nodes.get(otherName).peerId());
            player.observeSleep();
            player.observe(connection);
            inFlight.put(++sent, new Sent(simulation.now(), player));
            socket.send(nodes.get(otherName).peerId(), payload(sent));
            connection
                    .map(Connection::relayed)
                    .ifPresent(relayed -> simulation.sometimes(relayed ? "a relayed flow" : "a direct flow", true));
        }
    }

    /** Repeats a step while it returns true. It runs outside the nodes, so that no fault delays it. */
    private static void poll(Simulation simulation, BooleanSupplier step) {
        if (step.getAsBoolean()) {
            simulation.world().at(simulation.now().plus(POLL_INTERVAL), () -> poll(simulation, step));
        }
    }

    private static byte[] payload(long number) {
        Random random = new Random(number);
        byte[] payload = new byte[number % 5 == 0 ? 3000 : 64];
        random.nextBytes(payload);
        return ByteBuffer.wrap(payload).putLong(number).array();
    }

    private void check(Simulation simulation, Player receiver, String sender, Datagram datagram) {
        long number = ByteBuffer.wrap(datagram.payload()).getLong();
        assertThat(datagram.sender()).isEqualTo(nodes.get(sender).peerId());
        assertThat(datagram.payload()).isEqualTo(payload(number));
        assertThat(inFlight.containsKey(number))
                .as("datagram %d is new", number)
                .isTrue();
        Sent departure = inFlight.remove(number);
        Duration delay = simulation.now().minus(departure.time());
        receiver.observeSleep();
        Duration apparent = delay.minus(receiver.undetectedSleep);
        List<Flow> flows = departure.possibleFlows();
        boolean travelTime = flows.stream().anyMatch(flow -> flow.mayBeTravelTime(apparent));
        if (flows.size() == 1 && flows.getFirst().shortestDelay.orElse(apparent).compareTo(apparent) >= 0) {
            flows.getFirst().shortestDelay = Optional.of(apparent);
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
