package dev.starling.internal.junit.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.junit.scope.RunScope;
import dev.starling.junit.SimulationTest;
import java.lang.reflect.InvocationHandler;
import java.util.Objects;

final class HookTest {
    @SimulationTest(simulateThreads = false, seeds = 1)
    void the_original_method_runs_if_the_thread_leaves_the_run_inside_a_hook() throws Throwable {
        InvocationHandler handler = Objects.requireNonNull(
                Hook.inRuns("Owner", "method(", call -> Hook.DONE).handler().get());
        assertThat(handler.invoke(this, null, new Object[0])).isEqualTo(Hook.DONE);
        Objects.requireNonNull(RunScope.current()).leave();
        assertThat(handler.invoke(this, null, new Object[0])).isNull();
    }
}
