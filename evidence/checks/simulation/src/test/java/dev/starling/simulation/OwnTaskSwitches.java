package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.testing.accounts.Accounts;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;

/**
 * Runs scenarios with a task switch at each lock and atomic operation of Starling's own blocking code. It needs the agent, so only
 * {@code evidence/checks/simulation/steps switches} runs it.
 */
final class OwnTaskSwitches {
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @SimulationTest(everyStep = true, simulateThreads = true, faults = FaultKind.TASK_SWITCH)
    @interface EverySwitch {}

    /** The agent allows no real file inside a run. */
    @BeforeAll
    static void readRulesOfAccounts() throws ClassNotFoundException {
        Class.forName(Accounts.class.getName());
    }

    /** The event loop gives the task a turn to get the inner monitor, and the task goes on to the outer one. */
    @EverySwitch
    void a_task_waits_for_a_monitor_that_the_waiting_event_loop_holds(Simulation simulation) {
        Object inner = new Object();
        Object outer = new Object();
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        simulation.node("worker", _ -> {
            Thread.sleep(1_000);
            synchronized (inner) {
                synchronized (order) {
                    order.add("the task has the inner monitor");
                }
            }
            synchronized (outer) {
                order.add("the task has the outer monitor");
            }
        });
        simulation.world().at(Duration.ofMillis(1_500), () -> {
            synchronized (outer) {
                synchronized (inner) {
                    order.add("the event loop has both monitors");
                }
            }
        });
        simulation.runWithFaults(Duration.ofSeconds(4));
        assertThat(order).hasSize(3);
        Baseline.check(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_calls(Simulation simulation) {
        new RpcStepsTest().overlapping_calls_run_at_most_once_and_a_drain_finishes_or_reports_them(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_the_cancellation_of_a_call(Simulation simulation) {
        new RpcStepsTest().a_handler_learns_that_its_call_is_cancelled(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_a_drain(Simulation simulation) {
        new RpcStepsTest().a_drain_that_reports_no_loss_has_delivered_the_response(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_http(Simulation simulation) {
        new StreamStepsTest().an_http_body_arrives_whole_or_fails(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_a_tunnel(Simulation simulation) {
        new StreamStepsTest().a_tunnel_delivers_everything_or_fails_and_a_revocation_ends_its_connections(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_a_transfer(Simulation simulation) throws IOException {
        new FileStepsTest().a_transfer_with_a_code_arrives_intact(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_an_inbox(Simulation simulation) throws IOException {
        new FileStepsTest().an_inbox_saves_a_delivery_exactly_once(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_the_exchange_of_documents(Simulation simulation) {
        new DocumentStepsTest().replicas_exchange_their_offline_edits_and_deletions_when_they_meet(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_concurrent_edits(Simulation simulation) {
        new DocumentStepsTest().an_edit_that_is_reported_as_synchronized_is_at_the_neighbour(simulation);
    }

    @EverySwitch
    void no_switch_disturbs_the_writer_of_a_state_folder(Simulation simulation) {
        new StorageStepsTest().the_latest_of_overlapping_changes_is_kept(simulation);
    }
}
