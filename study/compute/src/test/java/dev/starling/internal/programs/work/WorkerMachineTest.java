package dev.starling.internal.programs.work;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.testing.Alone;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker, and submitters played by hand. */
class WorkerMachineTest {
    private static final int ANN = 1;
    private static final int BEN = 2;
    private static final Answer ANSWER = new Answer(Bytes.utf8("42"), 7);

    private final Alone<WorkMessage, WorkCommand, WorkEvent> worker = new Alone<>(new WorkerMachine());

    private List<OverlayOutput<WorkMessage, WorkEvent>> link(int submitter) {
        return worker.on(new OverlayInput.LinkUp<>(submitter));
    }

    private static OverlayOutput<WorkMessage, WorkEvent> to(int submitter, WorkMessage message) {
        return new OverlayOutput.Send<>(submitter, message);
    }

    private static OverlayOutput<WorkMessage, WorkEvent> told(WorkEvent event) {
        return new OverlayOutput.Notify<>(event);
    }

    @Test
    void it_asks_for_as_many_units_as_it_has_cores_and_one_more() {
        assertThat(link(ANN)).containsExactly(to(ANN, new WorkMessage.Here(0, List.of())));
        assertThat(worker.command(new WorkCommand.Cores(2)))
                .containsExactly(to(ANN, new WorkMessage.Here(3, List.of())));
        assertThat(worker.receive(ANN, new WorkMessage.Lease(5))).containsExactly(told(new WorkEvent.Begin(ANN, 5)));
        assertThat(worker.receive(ANN, new WorkMessage.Lease(6))).containsExactly(told(new WorkEvent.Begin(ANN, 6)));
        assertThat(worker.receive(ANN, new WorkMessage.Lease(7))).isEmpty();
        assertThat(worker.tick()).containsExactly(to(ANN, new WorkMessage.Here(3, List.of(5, 6, 7))));
    }

    @Test
    void a_unit_that_fails_while_its_submitter_is_away_frees_its_core() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(5));
        worker.on(new OverlayInput.LinkDown<>(ANN));
        worker.command(new WorkCommand.Failed(ANN, 5, WorkMessage.Why.BUSY));
        link(BEN);
        assertThat(worker.receive(BEN, new WorkMessage.Lease(1))).contains(told(new WorkEvent.Begin(BEN, 1)));
    }

    @Test
    void short_units_are_fetched_ahead_for_two_seconds() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(5));
        worker.at(Duration.ofMillis(100).toNanos());
        assertThat(worker.command(new WorkCommand.Computed(ANN, 5, ANSWER)))
                .contains(to(ANN, new WorkMessage.Here(1 + 16, List.of())));
    }

    @Test
    void an_answer_is_said_again_until_the_submitter_has_it() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(5));
        worker.on(new OverlayInput.LinkDown<>(ANN));
        worker.at(Duration.ofMinutes(2).toNanos());
        assertThat(worker.command(new WorkCommand.Computed(ANN, 5, ANSWER))).isEmpty();
        assertThat(link(ANN)).contains(to(ANN, new WorkMessage.Result(5, ANSWER)));
        assertThat(worker.tick()).contains(to(ANN, new WorkMessage.Result(5, ANSWER)));
        assertThat(worker.receive(ANN, new WorkMessage.Thanks(5, 7)))
                .containsExactly(told(new WorkEvent.Credited(ANN, 5, 7)));
        assertThat(worker.tick()).noneMatch(output -> output.equals(to(ANN, new WorkMessage.Result(5, ANSWER))));
    }

    @Test
    void submitters_take_turns_by_the_time_that_they_had() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        link(BEN);
        worker.receive(ANN, new WorkMessage.Lease(1));
        worker.receive(ANN, new WorkMessage.Lease(2));
        worker.receive(BEN, new WorkMessage.Lease(1));
        worker.receive(BEN, new WorkMessage.Lease(2));
        worker.at(Duration.ofSeconds(50).toNanos());
        assertThat(worker.command(new WorkCommand.Computed(ANN, 1, ANSWER)))
                .as("another program would have to be made ready")
                .contains(told(new WorkEvent.Begin(ANN, 2)));
        worker.receive(ANN, new WorkMessage.Lease(3));
        worker.at(Duration.ofSeconds(70).toNanos());
        assertThat(worker.command(new WorkCommand.Computed(ANN, 2, ANSWER)))
                .contains(told(new WorkEvent.Begin(BEN, 1)));
        worker.at(Duration.ofSeconds(80).toNanos());
        assertThat(worker.command(new WorkCommand.Computed(BEN, 1, ANSWER)))
                .contains(told(new WorkEvent.Begin(BEN, 2)));
    }

    @Test
    void without_cores_all_is_given_back_at_once() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(1));
        worker.receive(ANN, new WorkMessage.Lease(2));
        assertThat(worker.command(new WorkCommand.Cores(0)))
                .containsExactly(
                        told(new WorkEvent.Stop(ANN, 1)),
                        to(ANN, new WorkMessage.Return(1, WorkMessage.Why.BUSY)),
                        told(new WorkEvent.Stop(ANN, 2)),
                        to(ANN, new WorkMessage.Return(2, WorkMessage.Why.BUSY)),
                        to(ANN, new WorkMessage.Here(0, List.of())));
    }

    @Test
    void what_nobody_needs_any_more_is_stopped() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(1));
        worker.receive(ANN, new WorkMessage.Lease(2));
        assertThat(worker.receive(ANN, new WorkMessage.Drop(1)))
                .containsExactly(told(new WorkEvent.Stop(ANN, 1)), told(new WorkEvent.Begin(ANN, 2)));
    }

    @Test
    void whoever_keeps_inputs_and_answers_is_told_of_each_that_can_go() {
        worker.command(new WorkCommand.Cores(1));
        link(ANN);
        worker.receive(ANN, new WorkMessage.Lease(1));
        worker.receive(ANN, new WorkMessage.Lease(2));
        worker.command(new WorkCommand.Computed(ANN, 1, ANSWER));
        assertThat(worker.receive(ANN, new WorkMessage.Drop(1)))
                .as("an answer that nobody waits for any more")
                .containsExactly(told(new WorkEvent.Stop(ANN, 1)));
        worker.receive(ANN, new WorkMessage.Lease(3));
        assertThat(worker.on(new OverlayInput.LinkDown<>(ANN)))
                .as("what waits for a core is lost with its submitter, what runs is not")
                .containsExactly(told(new WorkEvent.Stop(ANN, 3)));
        worker.command(new WorkCommand.Computed(ANN, 2, ANSWER));
        worker.at(Duration.ofDays(8).toNanos());
        assertThat(worker.tick()).as("a week later").containsExactly(told(new WorkEvent.Stop(ANN, 2)));
        assertThat(worker.command(new WorkCommand.Computed(ANN, 7, ANSWER)))
                .as("taken back while it ended")
                .containsExactly(told(new WorkEvent.Stop(ANN, 7)));
    }

    @Test
    void a_submitter_who_comes_does_not_delay_what_the_others_are_told() {
        link(ANN);
        worker.at(Duration.ofSeconds(19).toNanos());
        link(BEN);
        worker.at(Duration.ofSeconds(20).toNanos());
        assertThat(worker.on(new OverlayInput.Tick<>())).contains(to(ANN, new WorkMessage.Here(0, List.of())));
    }
}
