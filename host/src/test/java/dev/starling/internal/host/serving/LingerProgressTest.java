package dev.starling.internal.host.serving;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.problems.ProblemLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LingerProgressTest {
    private static final int SIGNING_SECONDS = 12;

    private Duration elapsed = Duration.ZERO;

    /** Signs a burst, and has it confirmed only at the end. */
    private final Linger.Backlog burst = new Linger.Backlog() {
        @Override
        public long size() {
            return remainingSteps() > 0 ? 1000 : 0;
        }

        @Override
        public long remainingSteps() {
            return SIGNING_SECONDS - elapsed.toSeconds();
        }

        @Override
        public boolean flush() {
            return true;
        }
    };

    @Test
    void a_close_keeps_waiting_while_the_peer_works_through_its_own_queue() {
        Linger linger = new Linger(() -> true, time -> elapsed = elapsed.plus(time), ProblemLog.silent(), () -> false);
        linger.add(burst, "group message", "", burst);
        linger.await(List.of(burst));
        assertThat(linger.abandon(List.of(burst))).isEmpty();
        assertThat(elapsed).hasSeconds(SIGNING_SECONDS);
    }
}
