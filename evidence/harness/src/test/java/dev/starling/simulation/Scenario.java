package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.sim.NatKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/**
 * The frame of a test in which each step fails once. The nodes do a fixed amount of work, so that no later work can repair what a fault has
 * damaged. An operation may fail only after a fault that Starling cannot hide, and must succeed when it is repeated.
 */
final class Scenario {
    static final Duration TIMEOUT = ofSeconds(20);

    /** The time for which a handler works. It is longer than a round trip, so the handlers of several callers overlap. */
    static final Duration WORK = ofMillis(300);

    /** A check may have to wait for the event loops of the peers that it asks. */
    private static final Duration QUERY_TIME = ofMillis(100);

    private static final Duration WARM_UP = ofSeconds(3);

    /** A crashed node and a full disk have recovered after this time. */
    private static final Duration RETRY_DELAY = ofSeconds(2);

    private static final Set<FaultKind> HIDDEN =
            Set.of(FaultKind.PACKET_LOSS, FaultKind.TASK_SWITCH, FaultKind.UNORDERED_DISK);

    /** An operation of a user. */
    interface Operation {
        void run() throws IOException;
    }

    private final Simulation simulation;
    private final Pending<Boolean> begun;
    private final Set<String> completed = new TreeSet<>();

    /** Creates a scenario whose seed node has no faults. */
    Scenario(Simulation simulation) {
        this(simulation, FaultKind.values());
    }

    private Scenario(Simulation simulation, FaultKind[] sparedAtSeed) {
        this.simulation = simulation;
        begun = simulation.world().pending();
        simulation.seedNode().excludeFaults(sparedAtSeed);
    }

    static Scenario withFaultsAtSeed(Simulation simulation) {
        return new Scenario(simulation, new FaultKind[0]);
    }

    /** Adds a public node. */
    Node node(String name, Node.Program program) {
        return simulation.node(name, NatKind.OPEN, program);
    }

    /** Opens a peer that bootstraps from the seed node. */
    Peer openPeer(Node node) {
        return openPeer(node, unused -> {});
    }

    Peer openPeer(Node node, Consumer<PeerOptions> more) {
        return node.openPeer(options -> more.accept(usesOnlyTcp() ? options.listen("/ip4/0.0.0.0/tcp/0") : options));
    }

    /** Opens a peer with a state folder. If the disk fails meanwhile, the process exits and is started again. */
    Peer openWithState(Node node) {
        if (!attempt("the start of " + node, () -> openPeer(node, Operations.withState(node)))) {
            node.kill(RETRY_DELAY);
        }
        return node.peer().orElseThrow();
    }

    /** Opens a peer that knows no other, and listens at its {@link #address}. */
    Peer openAlone(Node node) {
        return openAlone(node, unused -> {});
    }

    Peer openAlone(Node node, Consumer<PeerOptions> more) {
        return node.register(simulation
                .world()
                .peer(
                        node.identity(),
                        options -> more.accept(options.srp(false).listen("/ip4/0.0.0.0/" + transport()))));
    }

    Multiaddr address(Node node) {
        return Multiaddr.parse("/ip4/" + node.host().ip() + "/" + transport() + "/p2p/" + node.peerId());
    }

    private String transport() {
        return usesOnlyTcp() ? "tcp/4001" : "udp/4001/quic-v1";
    }

    private boolean usesOnlyTcp() {
        return simulation.seed() % 2 == 0;
    }

    /** Blocks a program until the faults begin, so that the steps of its start are left to the tests of connecting. */
    void awaitFaults() {
        assertThat(begun.await(ofMinutes(10))).isPresent();
    }

    void work() {
        simulation.world().sleep(WORK);
    }

    /** Returns whether the run has had one of these faults. */
    boolean had(FaultKind... kinds) {
        return !Collections.disjoint(simulation.injectedFaults(), List.of(kinds));
    }

    boolean hadRestart() {
        return had(FaultKind.CRASH, FaultKind.KILL);
    }

    /** Returns whether the run has had a fault that an application may notice. */
    boolean mayFail() {
        return !HIDDEN.containsAll(simulation.injectedFaults());
    }

    /** Runs an operation, and returns whether it has succeeded. */
    boolean attempt(String name, Operation operation) {
        try {
            operation.run();
            return true;
        } catch (IOException | UncheckedIOException | PeerException e) {
            simulation.log(name + " has failed");
            if (!mayFail()) {
                throw new AssertionError(name + " has failed without a reason", e);
            }
            return false;
        }
    }

    /** Completes an operation with at most one repetition, unless an earlier start of the node has completed it. */
    void complete(String name, Operation operation) {
        if (!completed.contains(name)) {
            twiceAtMost(name, operation);
            completed.add(name);
        }
    }

    /** Runs an operation, and repeats it if it fails. */
    void twiceAtMost(String name, Operation operation) {
        if (!attempt(name, operation)) {
            simulation.world().sleep(RETRY_DELAY);
            try {
                operation.run();
            } catch (IOException | UncheckedIOException | PeerException e) {
                throw new AssertionError(name + " has failed twice after one fault", e);
            }
        }
    }

    /** Like {@link #twiceAtMost}, for an operation with a result. */
    <T> T get(String name, Supplier<T> operation) {
        List<T> results = new ArrayList<>();
        twiceAtMost(name, () -> results.add(operation.get()));
        return results.getFirst();
    }

    /** Returns the names of the operations that {@link #complete} has completed. */
    Set<String> completed() {
        return completed;
    }

    /** Lets the nodes start without faults. */
    Scenario warmUp() {
        simulation.world().run(WARM_UP);
        return this;
    }

    /**
     * Runs the work, and requires its result within a deadline after the period. Without a fault, the result must be there at the end of
     * the period, because later steps would never fail.
     */
    void run(Duration period, Duration deadline, Executable result) {
        begun.complete(true);
        simulation.runWithFaults(period);
        simulation.eventually(
                "the documented result follows", simulation.injectedFaults().isEmpty() ? QUERY_TIME : deadline, result);
    }

    /** Asks twice, because one query of a program may fail. */
    static boolean exists(Path path) {
        return IntStream.range(0, 2).anyMatch(unused -> Files.exists(path));
    }

    static byte[] bytes(int length, Object seed) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed.toString().hashCode()).nextBytes(bytes);
        return bytes;
    }
}
