package dev.starling.sim;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CrashTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer client = world.peer(options -> {});
    private final List<String> log = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private void commitLater() {
        try {
            world.sleep(MINUTE);
            log.add("commit");
        } catch (RuntimeException e) {
            log.add("catch");
        } finally {
            log.add("finally");
        }
    }

    private void crashDuringRequest() {
        client.open(server.addresses().getFirst(), "/test").write(new byte[1]);
        world.run(SECOND);
        world.restart(world.crash(server));
        world.run(MINUTE.multipliedBy(2));
    }

    @Test
    void a_waiting_handler_runs_only_its_finally_blocks_even_if_the_peer_restarts_at_once() {
        server.handle("/test", stream -> commitLater());
        crashDuringRequest();
        assertThat(log).containsExactly("finally");
    }

    @Test
    void tasks_that_handlers_and_callbacks_have_spawned_end_with_the_peer() {
        server.handle("/test", stream -> world.spawn("child", () -> world.spawn("grandchild", this::commitLater)));
        server.onConnection(event -> {
            if (event instanceof ConnectionEvent.Opened) {
                world.spawn("from a callback", this::commitLater);
            }
        });
        crashDuringRequest();
        assertThat(log).containsExactly("finally", "finally");
    }

    @Test
    void tasks_of_other_peers_and_of_the_test_continue() {
        world.spawn(server, "not started yet", () -> log.add("server"));
        world.spawn(client, "other peer", () -> log.add("client"));
        world.spawn("test", () -> log.add("test"));
        world.crash(server);
        world.run(SECOND);
        assertThat(log).containsExactly("client", "test");
    }

    @Test
    void a_crash_cancels_the_peers_tasks_in_a_shared_executor_and_frees_their_threads() throws Exception {
        ScheduledExecutorService executor = world.newScheduledExecutor(1);
        List<Future<?>> futures = new ArrayList<>();
        server.handle("/test", stream -> {
            futures.add(executor.submit(this::commitLater));
            futures.add(executor.scheduleAtFixedRate(() -> log.add("tick"), 0, 100, MILLISECONDS));
        });
        crashDuringRequest();
        assertThat(log).containsExactly("finally");
        assertThat(futures).hasSize(2).allMatch(Future::isCancelled);
        assertThat(executor.submit(() -> 7).get(1, MILLISECONDS)).isEqualTo(7);
    }
}
