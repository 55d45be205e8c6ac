package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

class RpcSimulationTest {
    private static final RpcMethod<String, String> ECHO = RpcMethod.of("/echo/1.0.0", RpcCodec.text(), RpcCodec.text());

    private final Set<String> executed = new HashSet<>();
    private final List<String> repeated = new ArrayList<>();
    private int requests;
    private boolean recovered;

    @SimulationTest(requireSometimes = true, seeds = 2)
    void a_call_runs_at_most_once_keeps_its_timeout_and_succeeds_within_a_minute_after_the_faults(
            Simulation simulation) {
        Variety variety = new Variety(simulation);
        Node server = simulation.node(
                "server",
                node -> ECHO.serve(variety.openPeer(node), caller -> true, (request, call) -> {
                    if (!executed.add(request)) {
                        repeated.add(request);
                    }
                    new Operations(simulation, node).pause(ofMillis(300));
                    return request;
                }));
        simulation.node("client", node -> {
            Peer peer = variety.openPeer(node);
            Operations operations = new Operations(simulation, node);
            while (!recovered) {
                String request = "request " + requests++;
                boolean healed = simulation.isHealed();
                Duration limit = ofSeconds(node.random().nextInt(1, healed ? 10 : 45));
                Optional<String> response = operations.attempt(
                        request, limit, timeout -> ECHO.call(peer, server.peerId(), request, timeout));
                response.ifPresent(text -> assertThat(text).isEqualTo(request));
                simulation.sometimes("a failed call has run", response.isEmpty() && executed.contains(request));
                recovered = healed && response.isPresent();
                operations.pause(ofSeconds(1));
            }
        });
        simulation.invariant("no call runs twice", repeated::isEmpty);
        variety.runWithFaults(ofMinutes(1));
        simulation.eventually("a new call succeeds", ofMinutes(1), () -> recovered);
        Baseline.check(simulation);
    }
}
