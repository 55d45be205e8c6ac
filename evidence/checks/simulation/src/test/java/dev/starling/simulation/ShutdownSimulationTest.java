package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.rpc.RpcCall;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** A server that drains and restarts at random moments, and a client that cancels its operations at random moments. */
@Tag("large")
class ShutdownSimulationTest {
    private static final RpcMethod<String, String> STORE =
            RpcMethod.of("/store/1.0.0", RpcCodec.text(), RpcCodec.text());
    private static final String SINK = "/sink/1.0.0";
    private static final Duration TIMEOUT = ofSeconds(20);

    private final Set<String> begun = new HashSet<>();
    private final Set<String> stored = new HashSet<>();
    private final Set<String> acknowledged = new HashSet<>();
    private final Set<String> refused = new HashSet<>();
    private final List<Pending<?>> operations = new ArrayList<>();
    private int handlers;
    private int requests;
    private boolean recovered;

    @SimulationTest(requireSometimes = true, seeds = 2)
    void draining_and_cancelling_leak_nothing_and_lose_no_acknowledged_work(Simulation simulation) {
        Variety variety = new Variety(simulation);
        int callers = variety.between("callers", 1, 4);
        Node server = simulation.node("server", node -> serve(simulation, variety, node));
        simulation.node("client", node -> {
            Peer peer = variety.openPeer(node);
            for (int i = 0; i < callers; i++) {
                simulation.world().spawn("caller", () -> call(simulation, node, peer, server));
            }
        });
        simulation.invariant("acknowledged work is stored", () -> stored.containsAll(acknowledged));
        simulation.invariant(
                "a refused call has not run", () -> refused.stream().noneMatch(begun::contains));
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually("a new call succeeds", ofMinutes(2), () -> recovered);
        simulation.eventually(
                "all operations and handlers end",
                ofMinutes(1),
                () -> handlers == 0 && operations.stream().allMatch(Pending::isDone));
        Baseline.check(simulation);
    }

    private void serve(Simulation simulation, Variety variety, Node node) {
        World world = simulation.world();
        while (true) {
            Peer peer = variety.openPeer(node);
            peer.handle(SINK, Stream::read);
            Set<String> running = new HashSet<>();
            do {
                Subscription subscription = STORE.serve(
                        peer, caller -> true, (request, call) -> store(world, node, running, request, call));
                new Operations(simulation, node).pause(ofSeconds(6));
                if (simulation.isHealed()) {
                    return;
                }
                if (node.random().nextInt(3) == 0) {
                    break;
                }
                check(simulation, running, subscription.drain(randomTime(node)));
            } while (true);
            check(simulation, running, peer.drain(randomTime(node)));
            node.log("the peer has drained and opens again");
        }
    }

    /** A handler that is still running after a drain was either reported or had already been cancelled. */
    private static void check(Simulation simulation, Set<String> running, DrainReport report) {
        assertThat(report.cutOff()).hasSizeGreaterThanOrEqualTo(running.size());
        running.clear();
        simulation.sometimes("a drain cuts a call off", !report.isClean());
        simulation.sometimes("a drain is clean", report.isClean());
    }

    private String store(World world, Node node, Set<String> running, String request, RpcCall call) {
        assertThat(begun.add(request)).as("%s runs once", request).isTrue();
        handlers++;
        running.add(request);
        try {
            call.interruptOnCancel();
            world.sleep(randomTime(node));
            stored.add(request);
            return request;
        } finally {
            running.remove(request);
            handlers--;
        }
    }

    private static Duration randomTime(Node node) {
        return ofMillis(node.random().nextInt(2000));
    }

    private void call(Simulation simulation, Node node, Peer peer, Node server) {
        while (!recovered) {
            boolean healed = simulation.isHealed();
            String request = "request " + requests++;
            Pending<?> operation = switch (node.random().nextInt(5)) {
                case 0 -> peer.connectAsync(server.peerId(), TIMEOUT);
                case 1 -> peer.openAsync(server.peerId(), TIMEOUT, SINK, "/other/1.0.0");
                default -> STORE.callAsync(peer, server.peerId(), request, TIMEOUT);
            };
            operations.add(operation);
            try {
                if (node.random().nextBoolean()
                        && operation.await(randomTime(node).dividedBy(2)).isEmpty()) {
                    operation.toCompletableFuture().cancel(true);
                    simulation.sometimes("a running handler is cancelled", begun.contains(request));
                }
                // An operation that starts just before a pause of the node has its whole timeout afterwards.
                Object result = operation.await(TIMEOUT.multipliedBy(3)).orElseThrow();
                if (result instanceof Stream stream) {
                    stream.close();
                } else if (result instanceof String response) {
                    acknowledged.add(response);
                    recovered |= healed;
                }
            } catch (RpcException e) {
                assertThat(e.code()).isEqualTo(RpcException.UNAVAILABLE);
                refused.add(request);
            } catch (PeerException e) {
                node.log(request + " failed with " + e.code() + ": " + e.getMessage());
            }
            simulation.sometimes("a call is refused", !refused.isEmpty());
            new Operations(simulation, node).pause(ofMillis(300));
        }
    }
}
