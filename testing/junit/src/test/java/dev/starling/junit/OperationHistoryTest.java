package dev.starling.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.OperationHistory.Call;
import dev.starling.junit.OperationHistory.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class OperationHistoryTest {
    private static Step<String, String> register(String state, String input) {
        return input.equals("get") ? new Step<>(state, state) : new Step<>(input.substring("put ".length()), "ok");
    }

    private static Optional<Failure> run(BiConsumer<Simulation, OperationHistory<String, String>> test) {
        Runner runner = new Runner(
                simulation -> {
                    test.accept(
                            simulation,
                            OperationHistory.linearizable(
                                    simulation, "the store", "none", OperationHistoryTest::register));
                    simulation.endChecks();
                },
                Set.of());
        return runner.run(RunSpec.parse("1")).failure();
    }

    private static String failure(BiConsumer<Simulation, OperationHistory<String, String>> test) {
        return run(test).orElseThrow().text();
    }

    private static Failure staleRead(String key, int writes, long stepsMax) {
        return run((simulation, history) -> {
                    history.stepsMax(stepsMax);
                    for (int i = 1; i <= writes; i++) {
                        Call<String> put = history.begin("writer", key, "put " + i);
                        simulation.world().run(Duration.ofMillis(10));
                        put.complete("ok");
                        history.begin("reader", "other", "get").complete("none");
                        history.begin("reader", key, "get").complete(Integer.toString(i == writes ? i - 1 : i));
                    }
                    simulation.world().run(Duration.ofSeconds(1));
                })
                .orElseThrow();
    }

    @Test
    void a_stale_read_fails_at_the_next_check_and_shows_only_the_operations_that_conflict() {
        Failure failure = staleRead("x", 35, 1_000_000);
        assertThat(failure.timeMs()).isEqualTo(400);
        assertThat(failure.text()).isEqualTo("""
                the invariant "the store is linearizable" was violated: \
                no order of these operations on the key x fits the model, whichever others took effect:
                    0.330 s  writer: put 34 begins
                    0.340 s  writer: put 34 returns ok
                    0.340 s  writer: put 35 begins
                    0.350 s  writer: put 35 returns ok
                    0.350 s  reader: get begins
                    0.350 s  reader: get returns 34""");
    }

    @Test
    void a_long_history_is_checked_in_small_steps_and_an_unfinished_reduction_says_so() {
        assertThat(staleRead("x", 2000, 1000).text())
                .contains(
                        "operations (raise OperationHistory.stepsMax",
                        "put 1999 begins",
                        "put 2000 begins",
                        "get returns 1999")
                .hasLineCount(8);
    }

    @Test
    void all_violations_have_one_signature_and_an_undecided_check_fails_with_another() {
        Failure undecided = staleRead("x", 5, 3);
        assertThat(undecided.text())
                .contains("undecided after 3 steps", "10 operations on the key x", "OperationHistory.stepsMax");
        assertThat(staleRead("x", 5, 1000).signature())
                .isEqualTo(staleRead("y", 20, 1000).signature())
                .isNotEqualTo(undecided.signature());
    }

    private static void readSomeOfManyOpenWrites(OperationHistory<String, String> history) {
        for (int i = 0; i < 60; i++) {
            history.begin("writer", "put " + i);
        }
        history.begin("writer", "put last").complete("ok");
        for (int i = 50; i > 0; i -= 5) {
            history.begin("reader", "get").complete(Integer.toString(i));
        }
    }

    @Test
    void an_operation_with_an_unknown_outcome_takes_effect_late_or_never_but_not_twice() {
        assertThat(run((simulation, history) -> readSomeOfManyOpenWrites(history)))
                .isEmpty();
        assertThat(failure((simulation, history) -> {
                    readSomeOfManyOpenWrites(history);
                    history.begin("reader", "get").complete("50");
                }))
                .containsSubsequence("returns 50", "returns 45", "returns 50")
                .hasLineCount(7);
    }

    @Test
    void a_write_that_fails_after_it_was_read_is_part_of_the_conflict() {
        assertThat(failure((simulation, history) -> {
                    Call<String> put = history.begin("writer", "put 1");
                    history.begin("reader", "get").complete("1");
                    simulation.world().run(Duration.ofSeconds(1));
                    put.fail();
                }))
                .contains("reader: get returns 1", "1.000 s  writer: put 1 fails");
    }

    @Test
    void events_at_the_same_virtual_time_have_the_order_of_their_recording() {
        assertThat(run((simulation, history) -> {
                    Call<String> get = history.begin("reader", "get");
                    history.begin("writer", "put 1").complete("ok");
                    get.complete("none");
                }))
                .isEmpty();
        assertThat(failure((simulation, history) -> {
                    history.begin("writer", "put 1").complete("ok");
                    history.begin("reader", "get").complete("none");
                }))
                .containsSubsequence("put 1 returns ok", "get begins");
    }

    @Test
    void a_wrong_use_is_explained() {
        assertThat(failure((simulation, history) -> history.stepsMax(0))).contains("at least 1, but is 0");
        assertThat(failure((simulation, history) -> {
                    Call<String> get = history.begin("reader", "get");
                    get.fail();
                    get.complete("none");
                }))
                .contains("get of reader has already ended");
        assertThat(failure((simulation, history) -> {
                    history.begin("reader", "get");
                    history.begin("reader", "x", "get");
                }))
                .contains("with and without a key");
    }
}
