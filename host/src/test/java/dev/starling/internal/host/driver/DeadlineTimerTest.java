package dev.starling.internal.host.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.peer.protocol.LinkLoop;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** A machine is ticked at its deadline, and never again once its alarm is stopped. */
class DeadlineTimerTest {
    /** Goes off when the test says so. */
    private static final class OneTimer implements LinkLoop {
        private long nowNs;
        private long setNs = Env.NEVER;
        private Runnable due = () -> {};

        void advanceTo(long ns) {
            nowNs = ns;
            if (setNs <= nowNs) {
                setNs = Env.NEVER;
                due.run();
            }
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public boolean inLoop() {
            return true;
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }

        @Override
        public Timer timer(Runnable task) {
            due = task;
            return deadlineNs -> setNs = deadlineNs;
        }
    }

    private final OneTimer loop = new OneTimer();
    private long deadlineNs = 100;
    private int ticks;

    @Test
    void a_deadline_that_has_moved_is_ticked_at_its_new_moment() {
        DeadlineTimer alarm = new DeadlineTimer(loop, () -> deadlineNs, () -> {
            ticks++;
            deadlineNs = Env.NEVER;
        });
        alarm.update();
        deadlineNs = 200;
        loop.advanceTo(100);
        assertThat(ticks).isZero();
        loop.advanceTo(200);
        assertThat(ticks).isOne();
        assertThat(loop.setNs).isEqualTo(Env.NEVER);
    }

    @Test
    void a_stopped_alarm_is_not_set_again_by_a_look_that_comes_after() {
        DeadlineTimer alarm = new DeadlineTimer(loop, () -> deadlineNs, () -> ticks++);
        alarm.update();
        alarm.stop();
        alarm.update();
        assertThat(loop.setNs).isEqualTo(Env.NEVER);
        loop.advanceTo(300);
        assertThat(ticks).isZero();
    }
}
