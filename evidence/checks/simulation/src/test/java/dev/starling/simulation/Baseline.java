package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.PeerStatus;
import dev.starling.sim.SimulatedWorld;
import dev.starling.simulation.accounts.Accounts;
import dev.starling.simulation.accounts.Accounts.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Checks that peers release their resources. Call it last, because it disconnects all nodes for good. */
final class Baseline {
    /** The accounts of a tunnel connection that stays open, as that of a chat does. */
    static final List<String> OPEN_TUNNEL = List.of(
            "net.tunnel.Exposure",
            "net.tunnel.Splices",
            "peer.flow.OutgoingMessage",
            "peer.serving.InFlight",
            "resumable.");

    private static final Duration RELEASE = Duration.ofMinutes(3);
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Pattern GAUGE = Pattern.compile(
            "resources\\.system\\.(streams\\.\\w+|memory|connections\\.in\\w*)|swarm\\.now\\.(peers|pending\\.in)");

    private Baseline() {}

    /** Checks the {@link Accounts} while the connections are open and idle, and again when the nodes have noticed that they are alone. */
    static void check(Simulation simulation) {
        check(simulation, () -> {});
    }

    /** Checks the accounts without disconnecting the nodes. */
    static void checkIdle(Simulation simulation) {
        Accounts.check(simulation.world(), Stage.IDLE, List.of());
    }

    /** Also requires that no SRP link to another member is left. */
    static void checkGroups(Simulation simulation) {
        check(simulation, () -> {
            for (Node node : simulation.nodes()) {
                assertThat(node.peer().orElseThrow().status().links())
                        .as("the SRP links of %s", node)
                        .allMatch(PeerStatus.Link::indexed);
            }
        });
    }

    /** Also requires that assertions about a feature's own slots and counters pass. */
    static void check(Simulation simulation, Runnable assertions) {
        check(simulation, assertions, List.of());
    }

    /** Also exempts the accounts whose names have these prefixes, because the test's programs never stop using them. */
    static void check(Simulation simulation, Runnable assertions, List<String> inUse) {
        Accounts.check(simulation.world(), Stage.IDLE, inUse);
        simulation.log("all nodes go offline, to check their resources");
        simulation.nodes().forEach(node -> node.host().disconnect(RELEASE.multipliedBy(2)));
        simulation.eventually("all resources are released", RELEASE, () -> {
            simulation.world().run(STEP);
            assertions.run();
            for (Node node : simulation.nodes()) {
                node.peer().ifPresent(peer -> {
                    assertThat(peer.connections())
                            .as("the connections of %s", node)
                            .isEmpty();
                    Map<String, Long> held = new TreeMap<>(peer.status().counters());
                    held.entrySet()
                            .removeIf(entry -> entry.getValue() == 0
                                    || !GAUGE.matcher(entry.getKey()).matches());
                    assertThat(held).as("the resources of %s", node).isEmpty();
                });
            }
        });
        Accounts.check(simulation.world(), Stage.DISCONNECTED, inUse);
    }

    /** Ends a scripted test, whose operations may still be running: recounts the accounts, closes the world and checks them again. */
    static void close(SimulatedWorld world) {
        try (world) {
            Accounts.check(world, Stage.BUSY, List.of());
            Accounts.close(world);
        }
    }
}
