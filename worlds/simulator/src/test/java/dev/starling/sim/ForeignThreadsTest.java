package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ForeignThreadsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);

    @AfterEach
    void close() {
        world.close();
    }

    private static void onThread(String name, Runnable body) {
        CompletableFuture.runAsync(body, task -> Thread.ofPlatform().name(name).start(task))
                .join();
    }

    @Test
    void a_pool_that_completes_a_result_during_a_run_is_named() {
        Pending<Integer> result = world.pending();
        world.spawn("handler", () -> onThread("pool", () -> result.complete(1)));
        assertThat(result.await(SECOND)).contains(1);
        assertThat(world.foreignThreads()).containsExactly("pool");
    }

    @Test
    @StillUses(
            accounts = {"internal.srp.Publisher", "internal.srp.ReplicationTracker"},
            reason = "the message waits for a neighbour")
    void a_timer_that_publishes_between_two_runs_is_named() {
        var group = world.peer(options -> {}).joinGroup("birds", "secret");
        onThread("timer", () -> group.publish("hello"));
        world.run(SECOND);
        assertThat(world.foreignThreads()).containsExactly("timer");
    }

    @Test
    void a_world_may_be_handed_to_another_thread_that_drives_it() {
        onThread("test", () -> {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            server.handle("/test", stream -> stream.write(new byte[1]));
            assertThat(world.peer(options -> {})
                            .open(server.addresses().getFirst(), "/test")
                            .readAll(8))
                    .hasSize(1);
        });
        world.close();
        assertThat(world.foreignThreads()).isEmpty();
    }
}
