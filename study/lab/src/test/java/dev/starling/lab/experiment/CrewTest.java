package dev.starling.lab.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whoever does the runs, each seed comes out once and in order. */
@Timeout(60)
class CrewTest {
    private static final int RUNS = 100;
    private static final Sweep SQUARES = new Sweep(List.of("squares"), CrewTest::square, 5, RUNS);

    private final BlockingQueue<String> left = new LinkedBlockingQueue<>();
    private final CountDownLatch over = new CountDownLatch(1);

    private static Outcome square(long seed) {
        return new Outcome(seed).with("square", seed * seed);
    }

    @AfterEach
    void end() {
        over.countDown();
    }

    private static void comesOut(Crew.Batch batch) {
        List<Outcome> outcomes = new ArrayList<>();
        batch.each(outcomes::add);
        assertThat(outcomes)
                .isEqualTo(
                        LongStream.range(5, 5 + RUNS).mapToObj(CrewTest::square).toList());
    }

    private Outcome waits() {
        try {
            over.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new Outcome(0);
    }

    @Test
    void hands_elsewhere_do_runs_without_a_thread_here() {
        try (Crew crew = new Crew(0)) {
            crew.hire("one", (sweep, seed) -> sweep.experiment().run(seed), left::add);
            crew.hire("two", (sweep, seed) -> sweep.experiment().run(seed), left::add);
            comesOut(crew.ask(SQUARES));
        }
        assertThat(left).isEmpty();
    }

    /** Wants ten runs at a time, and leaves at its {@code last} helping. */
    private static Crew.Hand hungry(List<Integer> helpings, int last) {
        return new Crew.Hand() {
            @Override
            public Outcome run(Sweep sweep, long seed) {
                return square(seed);
            }

            @Override
            public int appetite(Sweep sweep) {
                return 10;
            }

            @Override
            public List<Outcome> runAll(Sweep sweep, long[] seeds) throws Crew.Left {
                helpings.add(seeds.length);
                if (helpings.size() == last) {
                    throw new Crew.Left("full");
                }
                return Crew.Hand.super.runAll(sweep, seeds);
            }
        };
    }

    @Test
    void a_hand_gets_as_many_runs_as_it_wants_and_single_ones_towards_the_end() {
        List<Integer> helpings = new ArrayList<>();
        try (Crew crew = new Crew(0)) {
            crew.hire("hungry", hungry(helpings, RUNS + 1), left::add);
            comesOut(crew.ask(SQUARES));
        }
        assertThat(helpings).startsWith(10, 10).endsWith(1, 1);
        assertThat(helpings.stream().mapToInt(Integer::intValue).sum()).isEqualTo(RUNS);
    }

    @Test
    void all_runs_of_a_hand_that_leaves_with_several_are_done_by_another() throws Exception {
        try (Crew crew = new Crew(0)) {
            crew.hire("hungry", hungry(new ArrayList<>(), 2), left::add);
            Crew.Batch batch = crew.ask(SQUARES);
            assertThat(left.poll(30, TimeUnit.SECONDS)).isEqualTo("full");
            crew.hire("other", (sweep, seed) -> square(seed), left::add);
            comesOut(batch);
        }
    }

    @Test
    void the_run_of_a_hand_that_leaves_is_done_by_another() throws Exception {
        AtomicInteger done = new AtomicInteger();
        try (Crew crew = new Crew(0)) {
            crew.hire(
                    "first",
                    (sweep, seed) -> {
                        if (done.incrementAndGet() > 3) {
                            throw new Crew.Left("tired");
                        }
                        return square(seed);
                    },
                    left::add);
            Crew.Batch batch = crew.ask(SQUARES);
            assertThat(left.poll(30, TimeUnit.SECONDS)).isEqualTo("tired");
            crew.hire("second", (sweep, seed) -> square(seed), left::add);
            comesOut(batch);
        }
    }

    @Test
    void what_a_hand_never_finishes_is_done_again_by_a_thread_that_has_nothing_else() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        try (Crew crew = new Crew(1)) {
            crew.hire(
                    "stuck",
                    (sweep, seed) -> {
                        begun.countDown();
                        return waits();
                    },
                    left::add);
            Sweep slow = new Sweep(
                    List.of(),
                    seed -> {
                        // So that the other hand gets some.
                        awaits(begun);
                        return square(seed);
                    },
                    5,
                    RUNS);
            comesOut(crew.ask(slow));
        }
    }

    private static void awaits(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void several_sweeps_are_under_way_at_once() {
        try (Crew crew = new Crew(2)) {
            List<Crew.Batch> batches = List.of(crew.ask(SQUARES), crew.ask(SQUARES), crew.ask(SQUARES));
            batches.reversed().forEach(CrewTest::comesOut);
        }
    }

    @Test
    void a_part_of_the_seeds_can_be_asked_for() {
        List<Outcome> outcomes = new ArrayList<>();
        try (Crew crew = new Crew(2)) {
            crew.ask(SQUARES, 9, 7).each(outcomes::add);
        }
        assertThat(outcomes).containsExactly(square(9), square(7));
    }

    @Test
    void who_refuses_the_work_ends_it_in_his_own_words() {
        try (Crew crew = new Crew(0)) {
            crew.hire(
                    "other",
                    (sweep, seed) -> {
                        throw new Crew.Refused("other numbers");
                    },
                    left::add);
            Crew.Batch batch = crew.ask(SQUARES);
            assertThatThrownBy(() -> batch.each(outcome -> {}))
                    .isInstanceOf(Crew.Refused.class)
                    .hasMessage("other numbers");
        }
    }
}
