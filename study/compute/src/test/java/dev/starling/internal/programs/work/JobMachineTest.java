package dev.starling.internal.programs.work;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.programs.jobs.WorkRules;
import dev.starling.testing.Alone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A submitter, and workers played by hand. */
class JobMachineTest {
    private static final int OWN = 1;
    private static final int ANN = 2;
    private static final int BEN = 3;
    private static final int CAT = 4;
    private static final Answer RIGHT = new Answer(Bytes.utf8("right"), 100);
    private static final Answer WRONG = new Answer(Bytes.utf8("wrong"), 100);

    private final List<WorkEvent> told = new ArrayList<>();

    /** One job on the bench. */
    private final class Bench implements Workers {
        boolean placesKnown = true;
        final JobMachine machine;
        final Alone<WorkMessage, WorkCommand, WorkEvent> job;

        Bench(WorkRules rules, int units) {
            machine = new JobMachine(rules, units, this);
            job = new Alone<>(machine);
        }

        @Override
        public boolean isOwn(int worker) {
            return worker == OWN;
        }

        /** Ann has two computers. */
        @Override
        public long place(int worker) {
            return placesKnown && worker == 20 + ANN ? ANN : worker;
        }

        List<WorkMessage> say(int from, WorkMessage message) {
            return heard(from, job.receive(from, message));
        }

        private List<WorkMessage> heard(int by, List<OverlayOutput<WorkMessage, WorkEvent>> outputs) {
            List<WorkMessage> to = new ArrayList<>();
            for (OverlayOutput<WorkMessage, WorkEvent> output : outputs) {
                switch (output) {
                    case OverlayOutput.Send<WorkMessage, WorkEvent> send -> {
                        if (send.to() == by) {
                            to.add(send.message());
                        }
                    }
                    case OverlayOutput.Notify<WorkMessage, WorkEvent> event -> told.add(event.event());
                }
            }
            return to;
        }

        /** Says that there is room for one more; which unit comes. */
        int ask(int worker) {
            return say(worker, new WorkMessage.Here(1, List.of())).stream()
                    .filter(WorkMessage.Lease.class::isInstance)
                    .map(lease -> ((WorkMessage.Lease) lease).unit())
                    .findFirst()
                    .orElse(-1);
        }

        List<WorkMessage> answer(int worker, int unit, Answer answer) {
            // No room for another one, so that each step can be seen.
            say(worker, new WorkMessage.Here(0, List.of(unit)));
            return say(worker, new WorkMessage.Result(unit, answer));
        }

        void wait(Duration time) {
            job.at(job.nowNs() + time.toNanos());
            heard(0, job.on(new OverlayInput.Tick<>()));
        }
    }

    @Test
    void a_newcomers_answer_counts_when_another_one_agrees() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        assertThat(bench.ask(ANN)).isZero();
        assertThat(bench.ask(BEN)).as("the second copy").isZero();
        bench.answer(ANN, 0, RIGHT);
        assertThat(told).isEmpty();
        assertThat(bench.answer(BEN, 0, RIGHT)).contains(new WorkMessage.Thanks(0, 100));
        assertThat(told).containsExactly(new WorkEvent.Settled(0, RIGHT, List.of(ANN, BEN)), new WorkEvent.Finished());
    }

    @Test
    void two_computers_at_one_place_do_not_confirm_each_other() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        bench.ask(ANN);
        assertThat(bench.ask(20 + ANN)).isEqualTo(-1);
        assertThat(bench.ask(BEN)).isZero();
    }

    @Test
    void nobody_chooses_what_to_compute() {
        Bench bench = new Bench(WorkRules.always(1), 10);
        int mine = bench.ask(ANN);
        int other = (mine + 1) % 10;
        assertThat(bench.say(ANN, new WorkMessage.Result(other, WRONG))).contains(new WorkMessage.Thanks(other, 0));
        assertThat(bench.say(ANN, new WorkMessage.Here(2, List.of(mine, other))))
                .contains(new WorkMessage.Drop(other));
        assertThat(told).isEmpty();
    }

    /** Until nine of ten units need nobody else. */
    private static void trust(Bench bench, int worker, int with) {
        for (int i = 0; i < 10; i++) {
            int unit = bench.ask(worker);
            assertThat(bench.ask(with)).isEqualTo(unit);
            bench.answer(worker, unit, RIGHT);
            bench.answer(with, unit, RIGHT);
        }
    }

    @Test
    void who_was_confirmed_ten_times_computes_alone_but_for_one_unit_in_ten() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1010);
        trust(bench, ANN, BEN);
        told.clear();
        for (int i = 0; i < 500; i++) {
            bench.answer(ANN, bench.ask(ANN), RIGHT);
        }
        assertThat(told.size()).as("settled by Ann alone").isBetween(420, 480);
    }

    @Test
    void who_is_wrong_by_the_submitters_own_computer_loses_all_that_rests_on_his_word() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1000);
        trust(bench, ANN, BEN);
        int own = bench.ask(OWN);
        int alone = 0;
        int checked = -1;
        while (checked < 0) {
            int unit = bench.ask(ANN);
            told.clear();
            bench.answer(ANN, unit, WRONG);
            if (told.isEmpty()) {
                checked = unit;
            } else {
                alone++;
            }
        }
        assertThat(bench.ask(CAT)).isEqualTo(checked);
        bench.answer(CAT, checked, RIGHT);
        assertThat(told).containsExactly(new WorkEvent.Disputed(checked));
        assertThat(bench.say(OWN, new WorkMessage.Result(own, RIGHT))).contains(new WorkMessage.Lease(checked));
        bench.say(OWN, new WorkMessage.Result(checked, RIGHT));
        assertThat(told).contains(new WorkEvent.Caught(ANN));
        assertThat(alone).isPositive();
        assertThat(told.stream().filter(WorkEvent.Reopened.class::isInstance)).hasSize(alone);
        assertThat(bench.ask(ANN)).isEqualTo(-1);
    }

    @Test
    void who_is_silent_for_a_minute_loses_the_unit_but_a_late_answer_counts() {
        Bench bench = new Bench(WorkRules.always(1), 1);
        bench.ask(ANN);
        bench.wait(Duration.ofSeconds(59));
        assertThat(bench.machine.parts(0)).containsExactly(ANN);
        bench.wait(Duration.ofSeconds(2));
        assertThat(bench.machine.parts(0)).doesNotContain(BEN);
        assertThat(bench.ask(BEN)).isZero();
        bench.say(ANN, new WorkMessage.Result(0, RIGHT));
        assertThat(told).containsExactly(new WorkEvent.Settled(0, RIGHT, List.of(ANN)), new WorkEvent.Finished());
    }

    @Test
    void who_says_that_he_is_here_keeps_a_unit_for_as_long_as_it_takes() {
        Bench bench = new Bench(WorkRules.always(1), 1);
        bench.ask(ANN);
        for (int i = 0; i < 100; i++) {
            bench.wait(Duration.ofSeconds(40));
            bench.say(ANN, new WorkMessage.Here(1, List.of(0)));
        }
        assertThat(bench.machine.parts(0)).containsExactly(ANN);
    }

    @Test
    void a_unit_that_ends_its_workers_is_tried_by_the_submitter_and_then_given_up() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        for (int i = 0; i < 8; i++) {
            int worker = 100 + i;
            assertThat(bench.ask(worker)).isZero();
            bench.say(worker, new WorkMessage.Here(0, List.of(0)));
            bench.say(worker, new WorkMessage.Return(0, WorkMessage.Why.NO_RESULT));
        }
        assertThat(told).containsExactly(new WorkEvent.GivenUp(0), new WorkEvent.Finished());

        told.clear();
        Bench local = new Bench(WorkRules.DEFAULT, 1);
        assertThat(local.ask(OWN)).isZero();
        local.say(OWN, new WorkMessage.Return(0, WorkMessage.Why.NO_RESULT));
        assertThat(told).as("nobody else is there").containsExactly(new WorkEvent.GivenUp(0), new WorkEvent.Finished());
    }

    @Test
    void a_unit_that_is_given_up_is_taken_from_its_other_workers() {
        Bench bench = new Bench(WorkRules.DEFAULT, 2);
        int unit = bench.ask(ANN);
        int own = bench.ask(OWN);
        assertThat(bench.machine.parts(unit)).contains(ANN);

        List<OverlayOutput<WorkMessage, WorkEvent>> outputs =
                bench.job.receive(OWN, new WorkMessage.Return(own, WorkMessage.Why.REFUSED));

        assertThat(outputs).contains(new OverlayOutput.Send<>(ANN, new WorkMessage.Drop(unit)));
        assertThat(bench.machine.parts(unit)).isEmpty();
    }

    @Test
    void a_unit_that_is_given_back_says_nothing_against_it() {
        Bench bench = new Bench(WorkRules.always(1), 1);
        for (int i = 0; i < 100; i++) {
            assertThat(bench.ask(ANN)).isZero();
            bench.say(ANN, new WorkMessage.Here(0, List.of(0)));
            bench.say(ANN, new WorkMessage.Return(0, WorkMessage.Why.BUSY));
        }
        assertThat(told).isEmpty();
    }

    @Test
    void after_a_restart_what_was_settled_stays_and_workers_go_on() {
        Bench bench = new Bench(WorkRules.always(1), 3);
        bench.job.command(new WorkCommand.Recall(0, RIGHT, List.of(ANN)));
        assertThat(bench.machine.left()).isEqualTo(2);
        assertThat(bench.say(BEN, new WorkMessage.Here(2, List.of(0, 1))))
                .as("the first is settled, the second his, the third new")
                .containsExactly(new WorkMessage.Drop(0), new WorkMessage.Lease(2));
        bench.say(BEN, new WorkMessage.Result(1, RIGHT));
        assertThat(told).containsExactly(new WorkEvent.Settled(1, RIGHT, List.of(BEN)));
    }

    @Test
    void who_has_nothing_to_do_gets_a_copy_of_what_is_out_for_long() {
        Bench bench = new Bench(WorkRules.always(1), 2);
        int first = bench.ask(ANN);
        bench.wait(Duration.ofSeconds(10));
        bench.answer(ANN, first, RIGHT);
        int second = bench.ask(BEN);
        assertThat(bench.ask(CAT)).as("it has hardly begun").isEqualTo(-1);
        bench.wait(Duration.ofSeconds(11));
        assertThat(bench.machine.parts(second)).containsExactly(BEN, CAT);
        List<OverlayOutput<WorkMessage, WorkEvent>> end = bench.job.receive(CAT, new WorkMessage.Result(second, RIGHT));
        assertThat(end).contains(new OverlayOutput.Send<>(BEN, new WorkMessage.Drop(second)));
    }

    @Test
    void who_was_late_does_not_confirm_himself_by_answering_twice() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        bench.ask(ANN);
        bench.wait(Duration.ofSeconds(61));
        bench.answer(ANN, 0, WRONG);
        bench.answer(ANN, 0, WRONG);
        assertThat(told).isEmpty();
    }

    @Test
    void a_late_answer_does_not_confirm_one_from_the_same_place() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        bench.ask(ANN);
        bench.wait(Duration.ofSeconds(61));
        bench.answer(20 + ANN, bench.ask(20 + ANN), WRONG);
        bench.answer(ANN, 0, WRONG);
        assertThat(told).isEmpty();
    }

    @Test
    void what_a_trusted_worker_brings_after_a_restart_needs_a_second_opinion() {
        Bench bench = new Bench(WorkRules.DEFAULT, 12);
        for (int unit = 0; unit < 10; unit++) {
            bench.job.command(new WorkCommand.Recall(unit, RIGHT, List.of(ANN, BEN)));
        }
        bench.say(ANN, new WorkMessage.Result(10, WRONG));
        bench.answer(ANN, 11, WRONG);
        assertThat(told).isEmpty();
        assertThat(bench.machine.stage(10)).isEqualTo(JobMachine.Stage.ANSWERED);
    }

    @Test
    void two_computers_are_at_one_place_also_after_a_restart() {
        Bench bench = new Bench(WorkRules.DEFAULT, 2);
        bench.placesKnown = false;
        bench.job.command(new WorkCommand.Recall(0, RIGHT, List.of(20 + ANN, BEN)));
        bench.placesKnown = true;
        assertThat(bench.ask(ANN)).isOne();
        assertThat(bench.ask(20 + ANN)).isEqualTo(-1);
    }

    @Test
    void a_late_answer_to_a_unit_that_was_given_up_does_not_end_the_job_early() {
        Bench bench = new Bench(WorkRules.always(1), 2);
        int unit = -1;
        for (int i = 0; i < 8; i++) {
            unit = bench.ask(ANN);
            bench.wait(Duration.ofSeconds(61));
        }
        bench.say(ANN, new WorkMessage.Result(unit, RIGHT));
        assertThat(told).containsExactly(new WorkEvent.GivenUp(unit));
        assertThat(bench.machine.left()).isOne();
    }

    @Test
    void an_answer_that_replaces_another_one_does_not_end_the_job_early() {
        Bench bench = new Bench(WorkRules.always(1), 2);
        int unit = bench.ask(OWN);
        bench.say(ANN, new WorkMessage.Here(0, List.of()));
        bench.wait(Duration.ofSeconds(61));
        bench.answer(ANN, bench.ask(ANN), WRONG);
        bench.say(OWN, new WorkMessage.Result(unit, RIGHT));
        assertThat(told).contains(new WorkEvent.Reopened(unit)).doesNotContain(new WorkEvent.Finished());
    }

    @Test
    void a_submitter_that_was_asleep_gives_nothing_up() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        bench.ask(OWN);
        bench.wait(Duration.ofHours(1));
        bench.answer(OWN, 0, RIGHT);
        assertThat(told).containsExactly(new WorkEvent.Settled(0, RIGHT, List.of(OWN)), new WorkEvent.Finished());
    }

    @Test
    void a_job_ends_when_its_own_computer_refuses_the_program() {
        Bench bench = new Bench(WorkRules.DEFAULT, 5);
        bench.say(OWN, new WorkMessage.Return(bench.ask(OWN), WorkMessage.Why.REFUSED));
        assertThat(told).hasSize(6).endsWith(new WorkEvent.Finished());
    }

    /** Gives back all that it gets; how many that were. */
    private static int failAll(Bench bench, int worker) {
        int count = 0;
        for (int unit = bench.ask(worker); unit >= 0; unit = bench.ask(worker)) {
            bench.say(worker, new WorkMessage.Here(0, List.of(unit)));
            bench.say(worker, new WorkMessage.Return(unit, WorkMessage.Why.NO_RESULT));
            count++;
        }
        return count;
    }

    @Test
    void a_computer_that_fails_again_and_again_rests_for_a_minute() {
        Bench bench = new Bench(WorkRules.DEFAULT, 200);
        assertThat(failAll(bench, ANN)).isEqualTo(16);
        bench.wait(Duration.ofSeconds(61));
        assertThat(failAll(bench, ANN)).isOne();
    }

    @Test
    void nothing_is_given_up_before_the_submitter_has_tried_however_much_waits_for_it() {
        Bench bench = new Bench(WorkRules.DEFAULT, 200);
        bench.ask(OWN);
        for (int worker = 100; worker < 200; worker++) {
            failAll(bench, worker);
        }
        assertThat(told).isEmpty();
    }

    @Test
    void the_submitter_computes_what_any_number_of_others_keep() {
        Bench bench = new Bench(WorkRules.DEFAULT, 1);
        for (int worker = 100; worker < 110; worker++) {
            bench.ask(worker);
        }
        assertThat(bench.ask(OWN)).isZero();
    }
}
