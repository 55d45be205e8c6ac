package dev.starling.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WaitPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A result that comes later, once. */
class PendingTest {
    private final Pending<String> pending = new DefaultPending<>(new WaitPoint() {
        @Override
        public boolean await(BooleanSupplier done, Duration timeout) {
            return done.getAsBoolean();
        }

        @Override
        public void signal() {}
    });

    private final List<String> heard = new ArrayList<>();

    private void listen(CompletionStage<String> stage) {
        stage.whenComplete((value, failure) -> heard.add(failure == null ? value : failure.getMessage()));
    }

    @Test
    void stages_asked_for_before_and_after_get_the_value() {
        listen(pending.toCompletionStage());
        assertThat(heard).isEmpty();
        pending.complete("here");
        pending.complete("too late");
        listen(pending.toCompletionStage());
        assertThat(heard).containsExactly("here", "here");
    }

    @Test
    void a_failure_is_the_stage_s_too_and_no_value() {
        pending.onValue(heard::add);
        listen(pending.toCompletionStage());
        pending.fail(new PeerException(PeerException.Code.TIMEOUT, "nobody answered"));
        assertThat(heard).containsExactly("nobody answered");
    }
}
