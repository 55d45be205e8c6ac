package dev.starling.testbed;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Edge;
import dev.starling.testbed.observe.Watch;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The timeouts and the failure reasons of a job. A slow probe in virtual time stands for an overloaded machine. */
class OverloadedJobTest {
    private final SimulatedWorld simulated = SimulatedWorld.seeded(1);
    /** The proxy hides the simulator, in which the clock would not adapt. */
    private final World world = (World) Proxy.newProxyInstance(
            World.class.getClassLoader(), new Class<?>[] {World.class}, (_, method, arguments) -> {
                try {
                    return method.invoke(simulated, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });

    private final JobClock clock = new JobClock(world);

    @AfterEach
    void close() {
        clock.close();
        simulated.close();
    }

    private Optional<String> responseAfter(Duration delay) {
        Pending<String> response = world.pending();
        world.spawn("responder", () -> {
            world.sleep(delay);
            response.complete("pong");
        });
        return clock.await(response, ofSeconds(5));
    }

    @Test
    void on_an_idle_machine_a_timeout_is_neither_extended_nor_repeated() {
        clock.start(() -> world.sleep(ofMillis(1)));
        assertThat(clock.retry(() -> responseAfter(ofSeconds(6)), Optional::isEmpty))
                .isEmpty();
        assertThat(world.elapsed()).isEqualTo(ofSeconds(5));
        assertThat(clock.overload()).isEmpty();
    }

    @Test
    void the_time_that_peers_wait_for_the_machine_does_not_count() {
        clock.start(() -> world.sleep(ofSeconds(2)));
        assertThat(responseAfter(ofSeconds(40))).contains("pong");
    }

    @Test
    void a_machine_that_never_catches_up_ends_the_check_and_is_named_as_the_reason() {
        clock.start(() -> world.sleep(Duration.ofDays(1)));
        JobStats stats = new JobStats(JobTraces.of(world, 1, 1, List.of()), clock, new Deliveries());
        AtomicInteger attempts = new AtomicInteger();
        stats.snapshot(2, () -> {
            attempts.incrementAndGet();
            return clock.await(world.pending(), ofSeconds(1));
        });
        assertThat(attempts).hasValue(5);
        assertThat(stats.problems(stats.summary(world, MainJob.Transport.UDP, 2, 2, 0)))
                .contains("a snapshot did not finish in time")
                .anyMatch(problem -> problem.startsWith("this machine is too slow"));
    }

    @Test
    void linking_continues_beyond_the_timeout_for_as_long_as_links_come_up() {
        List<Edge> line = Topology.parse("line").edges(6, new SplittableRandom(1));
        LinkDialer slow = new LinkDialer(
                world, clock, Progress.NONE, (edge, _) -> world.elapsed().toSeconds() >= edge.high());
        assertThat(slow.dialAll(line, ofSeconds(2))).isTrue();
        LinkDialer stuck = new LinkDialer(world, clock, Progress.NONE, (edge, _) -> edge.high() < 3);
        assertThat(stuck.dialAll(line, ofSeconds(2))).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"UDP", "TCP"})
    void each_failed_check_gives_its_reason(MainJob.Transport transport) {
        MainJob.Settings settings =
                new MainJob.Settings(transport, 3, Topology.EVERYBODY, "0.0.0.0", 1, ofSeconds(10), /* banks= */ true);
        try (MainJob job = MainJob.of(simulated, settings, Progress.NONE, Watch.NONE)) {
            assertThat(job.start()).isTrue();
            job.partition(List.of(List.of(2)));
            job.ping(0, 2);
            job.publish(0, "hello");
            job.snapshot(0);
            assertThat(job.problems(job.summary()))
                    .containsExactly(
                            "1 of 1 pings got no response",
                            "1 of 2 deliveries did not happen",
                            "a snapshot recorded 2 of 3 peers, because no open channel led to the others");
        }
    }
}
