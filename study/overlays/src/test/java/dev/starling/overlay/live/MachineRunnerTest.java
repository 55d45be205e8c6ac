package dev.starling.overlay.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.host.runner.MachineRunner;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Machines of the overlays, driven in a world. */
class MachineRunnerTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** Says when it gets the tick that it wants a second after each word. */
    private static final class Clockwork implements Machine<String, String> {
        private long dueNs = Env.NEVER;

        @Override
        public void handle(String input, Env<? super String> env) {
            if (!input.equals("tick")) {
                dueNs = env.nowNs() + SECOND;
            } else if (env.nowNs() >= dueNs) {
                dueNs = Env.NEVER;
                env.out("tick at " + env.nowNs() / SECOND + " s");
            }
        }

        @Override
        public long deadlineNs() {
            return dueNs;
        }
    }

    @Test
    void a_deadline_that_an_input_sets_is_kept_though_none_was_awaited() {
        List<String> said = new ArrayList<>();
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                MachineRunner<String, String> run =
                        new MachineRunner<>(world, new Clockwork(), "tick", new SplittableRandom(1), said::add)) {
            run.start("clockwork");
            world.run(Duration.ofSeconds(5));
            run.submit("word");
            world.run(Duration.ofSeconds(5));
            assertThat(said).containsExactly("tick at 6 s");
        }
    }

    @Test
    void inputs_beyond_the_capacity_of_the_inbox_are_counted() {
        List<MachineRunner<String, String>> self = new ArrayList<>();
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                MachineRunner<String, String> run =
                        new MachineRunner<>(world, new Clockwork(), "tick", new SplittableRandom(1), output -> {
                            for (int i = 0; i < 50_003; i++) {
                                self.getFirst().submit("tick");
                            }
                        })) {
            self.add(run);
            run.start("clockwork").submit("word");
            world.run(Duration.ofSeconds(2));

            assertThat(run.dropped()).isEqualTo(3);
        }
    }
}
