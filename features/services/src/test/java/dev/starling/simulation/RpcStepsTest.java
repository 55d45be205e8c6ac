package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import dev.starling.testing.accounts.Accounts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** The guarantees of docs/protocol/rpc.md, and those of cancelling and draining calls. */
final class RpcStepsTest {
    /** The limit equals the number of calls that can overlap, so a slot that is not returned refuses the final calls. */
    private static final int CALLS_MAX = 4;

    private static final RpcMethod<String, String> STORE =
            RpcMethod.of("/store/1.0.0", RpcCodec.text(), RpcCodec.text()).callsMax(CALLS_MAX);

    private final Set<String> begun = new TreeSet<>();
    private final Set<String> running = new TreeSet<>();
    private final Set<String> stored = new TreeSet<>();
    private final Set<String> refused = new TreeSet<>();
    private final Set<String> failed = new TreeSet<>();
    private final Set<String> drained = new TreeSet<>();
    private final Set<String> thrown = new TreeSet<>();
    private int requests;
    private boolean nextHandlerThrows;

    @EveryStep
    void overlapping_calls_run_at_most_once_and_a_drain_finishes_or_reports_them(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node("server", node -> serve(scenario, node));
        Node.Program client = node -> {
            Peer peer = scenario.openAlone(node);
            scenario.complete(node.name(), () -> call(node, peer, scenario.address(server)));
        };
        Node ann = scenario.warmUp().node("ann", client);
        scenario.node("ben", client);
        simulation.invariant("a refused call has not run", () -> Collections.disjoint(refused, begun));
        simulation.invariant("a call that a drain has finished succeeds", () -> Collections.disjoint(drained, failed));
        scenario.run(ofSeconds(2), Scenario.TIMEOUT.plusSeconds(5), () -> {
            assertThat(scenario.completed()).containsExactly("ann", "ben");
            assertThat(running).isEmpty();
        });
        // A client that has restarted cannot cancel its calls, so only a timeout returns their slots.
        simulation.world().run(scenario.hadRestart() ? ofMinutes(1) : ofSeconds(3));
        nextHandlerThrows = false;
        IntStream.range(0, CALLS_MAX)
                .mapToObj(number -> STORE.callAsync(
                        ann.peer().orElseThrow(), scenario.address(server), "last " + number, Scenario.TIMEOUT))
                .toList()
                .forEach(call -> assertThat(call.await(Scenario.TIMEOUT)).isPresent());
        checkAccounts(simulation, scenario);
    }

    /** Only the calls of a node that has restarted may need a timeout to end. */
    private static void checkAccounts(Simulation simulation, Scenario scenario) {
        if (!scenario.hadRestart()) {
            Accounts.checkPromptly(simulation.world(), List.of("rpc.", "internal.host.serving.InFlight"));
        }
        Baseline.check(simulation);
    }

    private void serve(Scenario scenario, Node node) {
        Peer peer = scenario.openAlone(node);
        Subscription method = register(scenario, peer);
        // Only the network's exceptions can be used, because any other exception of a handler fails the simulation.
        node.cancelWith("throw in a handler", () -> nextHandlerThrows = true);
        node.cancelWith("close the method", () -> {
            method.close();
            register(scenario, peer);
        });
        for (Duration timeout : List.of(Duration.ZERO, ofSeconds(1))) {
            node.cancelWith("drain the method for " + timeout, () -> {
                drain(timeout, method::drain);
                register(scenario, peer);
            });
            node.cancelWith("drain the peer for " + timeout, () -> {
                drain(timeout, peer::drain);
                serve(scenario, node);
            });
        }
    }

    private void drain(Duration timeout, Function<Duration, DrainReport> drain) {
        Set<String> before = Set.copyOf(running);
        DrainReport report = drain.apply(timeout);
        if (timeout.isZero()) {
            assertThat(report.cutOff()).hasSizeGreaterThanOrEqualTo((int)
                    before.stream().filter(request -> !stored.contains(request)).count());
        } else {
            assertThat(report).isEqualTo(DrainReport.CLEAN);
            assertThat(running).isEmpty();
            drained.addAll(before);
        }
    }

    private Subscription register(Scenario scenario, Peer peer) {
        return STORE.serve(peer, unused -> true, (request, call) -> {
            assertThat(begun.add(request)).as("%s runs once", request).isTrue();
            running.add(request);
            try {
                call.interruptOnCancel();
                scenario.work();
                if (nextHandlerThrows) {
                    nextHandlerThrows = false;
                    thrown.add(request);
                    throw new PeerException(PeerException.Code.TIMEOUT, "a nested call has failed");
                }
                stored.add(request);
                return request;
            } finally {
                running.remove(request);
            }
        });
    }

    private void call(Node node, Peer peer, Multiaddr server) throws IOException {
        String request = "request " + requests++;
        Pending<String> call = STORE.callAsync(peer, server, request, Scenario.TIMEOUT);
        node.cancelWith("cancel", call::cancel);
        try {
            assertThat(call.await(Scenario.TIMEOUT.plusSeconds(2))).contains(request);
            assertThat(stored).contains(request);
        } catch (RpcException e) {
            if (thrown.contains(request)) {
                assertThat(e.code()).isEqualTo(RpcException.INTERNAL);
            } else {
                assertThat(e.code()).isEqualTo(RpcException.UNAVAILABLE);
                refused.add(request);
            }
            throw new IOException(e);
        } catch (PeerException e) {
            assertThat(thrown).as("the calls whose handler has thrown").doesNotContain(request);
            failed.add(request);
            throw e;
        }
    }

    @EveryStep
    void a_handler_learns_that_its_call_is_cancelled(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node server = scenario.node(
                "server",
                node -> STORE.serve(scenario.openAlone(node), unused -> true, (request, call) -> {
                    running.add(request);
                    try {
                        // A listener that is added after the cancellation must run too.
                        scenario.work();
                        Pending<Boolean> cancelled = simulation.world().pending();
                        call.onCancel(() -> assertThat(cancelled.complete(true)).isTrue());
                        cancelled.await(ofHours(1));
                        assertThat(call.isCancelled()).isTrue();
                        return request;
                    } finally {
                        running.remove(request);
                    }
                }));
        scenario.warmUp().node("client", node -> {
            Pending<String> call = STORE.callAsync(
                    scenario.openAlone(node), scenario.address(server), "request " + requests++, ofHours(1));
            node.cancelWith("cancel", call::cancel);
            simulation.world().sleep(ofSeconds(1));
            call.cancel();
        });
        simulation.runWithFaults(ofSeconds(2));
        simulation.eventually(
                "the handler has ended", scenario.hadRestart() ? ofMinutes(1) : ofSeconds(3), running::isEmpty);
        checkAccounts(simulation, scenario);
    }

    @EveryStep
    void a_drain_that_reports_no_loss_has_delivered_the_response(Simulation simulation) {
        drainDuringCall(simulation, /* resetsAtClient= */ false);
    }

    /** The server cannot know whether a client that resets its stream has read the response, so the report may be clean. */
    @SimulationTest(
            everyStep = true,
            seeds = 2,
            faults = {FaultKind.STREAM_RESET, FaultKind.CONNECTION_RESET})
    @Tag("large")
    @Tag("steps")
    void a_drain_ends_although_its_client_resets_the_call(Simulation simulation) {
        drainDuringCall(simulation, /* resetsAtClient= */ true);
    }

    private void drainDuringCall(Simulation simulation, boolean resetsAtClient) {
        Scenario scenario = new Scenario(simulation);
        List<DrainReport> reports = new ArrayList<>();
        Node server = scenario.node("server", node -> {
            Peer peer = scenario.openAlone(node);
            register(scenario, peer);
            scenario.awaitFaults();
            scenario.work();
            reports.add(peer.drain(ofSeconds(10)));
            assertThat(running).isEmpty();
        });
        AtomicBoolean callEnded = new AtomicBoolean();
        Node client = scenario.node("client", node -> {
            Peer peer = scenario.openAlone(node);
            scenario.attempt("connect", () -> peer.connect(scenario.address(server)));
            scenario.awaitFaults();
            try {
                call(node, peer, scenario.address(server));
            } catch (IOException | PeerException e) {
                assertThat(simulation.injectedFaults())
                        .as("the faults before %s", e)
                        .isNotEmpty();
            }
            callEnded.set(true);
        });
        (resetsAtClient ? server : client).excludeFaults(FaultKind.STREAM_RESET, FaultKind.CONNECTION_RESET);
        scenario.warmUp()
                .run(ofSeconds(2), ofSeconds(12), () -> assertThat(reports).isNotEmpty());
        if (scenario.had(FaultKind.TASK_SWITCH)) {
            // A client that is switched out may begin its call after the server has closed, and then dials until its
            // timeout.
            simulation.eventually("the call has ended", Scenario.TIMEOUT, callEnded::get);
        }
        checkAccounts(simulation, scenario);
        if (!resetsAtClient
                && !scenario.hadRestart()
                && !scenario.had(FaultKind.CANCELLATION)
                && reports.getFirst().isClean()) {
            assertThat(failed)
                    .as("the calls whose response a clean drain has lost")
                    .noneMatch(stored::contains);
        }
        if (!scenario.mayFail()) {
            assertThat(reports).containsExactly(DrainReport.CLEAN);
            assertThat(failed).as("the failed calls of %s", client).noneMatch(begun::contains);
        }
    }
}
