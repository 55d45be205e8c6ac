package dev.starling.internal.host.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.core.util.Precomputation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrecomputerTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private int notices;
    private final Precomputer precomputer = new Precomputer(tasks::add, () -> notices++);

    private static List<Precomputation<String>> add(Precomputer to, int count, int bytes) {
        List<Precomputation<String>> all = Stream.generate(() -> new Precomputation<>(bytes, () -> "result"))
                .limit(count)
                .toList();
        all.forEach(to::add);
        return all;
    }

    @Test
    void full_batches_are_delegated_and_the_rest_is_left_to_the_loop() {
        List<Precomputation<String>> all = add(precomputer, 2 * Precomputer.BATCH + 1, 100);
        assertThat(all).filteredOn(Precomputation::isDelegated).isEqualTo(all.subList(0, 2 * Precomputer.BATCH));
        tasks.forEach(Runnable::run);
        assertThat(notices).isEqualTo(2);
        assertThat(all).noneMatch(Precomputation::isDelegated);
        assertThat(all).filteredOn(Precomputation::isDone).hasSize(2 * Precomputer.BATCH);
    }

    @Test
    void a_loop_that_keeps_up_uses_no_other_thread() {
        for (int i = 0; i < 10 * Precomputer.BATCH; i++) {
            add(precomputer, 1, 100).getFirst().get();
        }
        assertThat(tasks).isEmpty();
    }

    @Test
    void one_large_message_is_a_full_batch() {
        assertThat(add(precomputer, 1, 1 << 20)).allMatch(Precomputation::isDelegated);
    }

    @Test
    void a_batch_that_gets_no_thread_is_left_to_the_loop() {
        Precomputer refused = new Precomputer(
                task -> {
                    throw new RejectedExecutionException();
                },
                () -> {});
        assertThat(add(refused, Precomputer.BATCH, 100)).noneMatch(Precomputation::isDelegated);
    }

    @Test
    void an_exception_reaches_the_loop() {
        Precomputation<String> broken = new Precomputation<>(1 << 20, () -> {
            throw new IllegalStateException("broken");
        });
        precomputer.add(broken);
        tasks.forEach(Runnable::run);
        assertThat(notices).isOne();
        assertThat(broken.isDelegated()).isFalse();
        assertThatThrownBy(broken::get).hasMessage("broken");
    }
}
