package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStatus;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import dev.starling.testing.accounts.Accounts.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInfo;

/** Checks that peers release their resources. Call it last, because it closes them. */
final class Baseline {
    /** The account of the claims with which streams and datagram sockets keep a path to their peer. */
    static final String CLAIMS = "internal.host.liveness.PeerMonitor claims[!";

    /** The accounts of a stream that stays open. */
    static final List<String> OPEN_STREAM =
            List.of("internal.host.flow.OutgoingMessage", "internal.host.serving.InFlight");

    /** The accounts of a tunnel connection that stays open, as that of a chat does. Its polls can be in flight at every sample. */
    static final List<String> OPEN_TUNNEL = List.of(
            CLAIMS,
            "net.tunnel.Exposure",
            "net.tunnel.Splices",
            "internal.host.flow.OutgoingMessage",
            "internal.host.serving.InFlight",
            "internal.quic.recovery.SentPackets",
            "internal.quic.stream.ChunkPool$Account",
            "internal.quic.stream.FlowControl",
            "resumable.");

    private static final Duration RELEASE = Duration.ofMinutes(3);
    private static final Duration FOREVER = Duration.ofDays(36_500);
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Pattern GAUGE = Pattern.compile(
            "resources\\.system\\.(streams\\.\\w+|memory|connections\\.in\\w*)|swarm\\.now\\.(peers|pending\\.in)");

    private Baseline() {}

    /** Checks the {@link Accounts} while the connections are open and idle, when the nodes have noticed that they are alone, and after closing. */
    static void check(Simulation simulation) {
        check(simulation, () -> {});
    }

    /** Checks the accounts without disconnecting the nodes. */
    static void checkIdle(Simulation simulation) {
        checkIdle(simulation, List.of());
    }

    /** Also exempts the accounts whose names have these prefixes. */
    static void checkIdle(Simulation simulation, List<String> inUse) {
        Accounts.check(simulation.world(), Stage.IDLE, inUse);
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
        checkDisconnected(simulation, assertions, inUse);
        checkClosed(simulation);
    }

    /** Disconnects the nodes for the rest of the test, and checks the accounts. The peers stay open. */
    static void checkDisconnected(Simulation simulation, Runnable assertions, List<String> inUse) {
        // The harness takes a run's first condition for its result, and warns if it has to wait for that.
        simulation.eventually("the work has ended", STEP, () -> true);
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

    /** Closes the peers, checks the accounts, and ends the programs. Their tasks are delayed meanwhile, because they do not expect the close. */
    static void checkClosed(Simulation simulation) {
        simulation.log("all peers close, to check their resources");
        simulation.nodes().forEach(node -> node.host().delayTasks(FOREVER, FOREVER));
        SimulatedWorld world = simulation.world();
        List<Peer> peers = simulation.nodes().stream()
                .flatMap(node -> node.peer().stream())
                .toList();
        Accounts.close(world, () -> {
            // A peer leaves the world before it waits for the task of its store, so the test does not wait for close to
            // return.
            peers.forEach(peer -> world.spawn("close", InternalPeer.withoutLinger(peer)::close));
            assertThat(world.runUntil(() -> peers.stream().noneMatch(world::contains), RELEASE))
                    .as("all peers have closed")
                    .isTrue();
        });
        simulation.nodes().forEach(node -> node.kill(FOREVER));
    }

    /** Ends a scripted test: checks the accounts while the connections are open and idle, closes the world and checks them again. */
    static void close(SimulatedWorld world) {
        close(world, List.of());
    }

    /** Also exempts the accounts whose names have these prefixes, because the test still uses them. */
    static void close(SimulatedWorld world, List<String> inUse, String... alsoInUse) {
        close(
                world,
                Stage.IDLE,
                Stream.concat(inUse.stream(), Stream.of(alsoInUse)).toList());
    }

    /** Ends a test of a class whose slow tests have worlds that are too large to wait for. */
    static void closeBusyIfSlow(SimulatedWorld world, TestInfo test) {
        close(world, test.getTags().contains("slow") ? Stage.BUSY : Stage.IDLE, List.of());
    }

    /** Ends a scripted test whose operations are still running, or whose world is too large to wait for. Before the close, it only recounts the accounts. */
    static void closeBusy(SimulatedWorld world) {
        close(world, Stage.BUSY, List.of());
    }

    private static void close(SimulatedWorld world, Stage stage, List<String> inUse) {
        try (world) {
            Accounts.check(world, stage, inUse);
            Accounts.close(world, world::close);
        }
    }
}
