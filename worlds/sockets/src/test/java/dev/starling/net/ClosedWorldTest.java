package dev.starling.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClosedWorldTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final RealWorld world = RealWorld.open();
    private final AtomicInteger rounds = new AtomicInteger();

    private void loop() {
        while (rounds.incrementAndGet() < 100_000) {
            world.pending().await(LONG);
        }
    }

    @Test
    void the_loop_of_a_task_ends_quietly_before_its_peer_interrupts_it() throws Exception {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        CompletableFuture<Thread> task = new CompletableFuture<>();
        new HandlerThreads((name, cause) -> failures.add(cause)).spawn("loop", () -> {
            task.complete(Thread.currentThread());
            loop();
        });
        world.close();
        assertThat(task.get(20, TimeUnit.SECONDS).join(Duration.ofSeconds(20))).isTrue();
        assertThat(rounds).hasValueLessThan(20);
        assertThat(failures).isEmpty();
    }

    @Test
    void a_thread_that_ignores_the_exception_is_slowed_down_even_if_it_is_interrupted() {
        world.close();
        assertThatThrownBy(this::loop)
                .isInstanceOfSatisfying(
                        PeerException.class,
                        failure -> assertThat(failure.code()).isEqualTo(PeerException.Code.CLOSED));
        Duration before = world.elapsed();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> world.sleep(LONG)).isInstanceOf(PeerException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(world.elapsed().minus(before)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        assertThat(world.pending().await(Duration.ZERO)).isEmpty();
    }
}
