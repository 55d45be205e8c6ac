package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Ordinary Java that passes with the agent. {@code AgentTest} runs it in a JVM of its own. */
class Redirected {
    private static final Clock CLOCK = Clock.systemUTC();
    private static final Random SHARED = new Random();
    private static final int FIRST_OF_SEED_7 = new Random(7).nextInt();

    /** Only the first run of a JVM initializes this class. */
    private static final class Lazy {
        static final UUID ID = UUID.randomUUID();
        static final long START_NS = System.nanoTime();
        static final Random RANDOM = new Random();
        static final int DRAWN = draw();

        static int draw() {
            return RANDOM.nextInt();
        }
    }

    static void onNode(Simulation simulation, Node.Program program) {
        Pending<Boolean> done = simulation.world().pending();
        simulation.seedNode().excludeFaults(FaultKind.values());
        simulation
                .node("alice", node -> {
                    program.run(node);
                    done.complete(true);
                })
                .excludeFaults(FaultKind.values());
        simulation.runWithFaults(Duration.ofSeconds(1));
        simulation.eventually("the program ends", Duration.ofMinutes(5), done::isDone);
    }

    @SimulationTest
    void every_clock_is_that_of_the_node(Simulation simulation) {
        onNode(simulation, node -> {
            node.host().shiftClock(Duration.ofDays(simulation.seed()));
            node.host().suspend(Duration.ofSeconds(5));
            Thread.sleep(1500);
            LongSupplier millis = System::currentTimeMillis;
            LongSupplier nanos = System::nanoTime;
            assertThat(List.of(
                            System.currentTimeMillis(),
                            millis.getAsLong(),
                            Instant.now().toEpochMilli(),
                            ZonedDateTime.now().toInstant().toEpochMilli(),
                            CLOCK.millis(),
                            InstantSource.system().millis(),
                            new Date().getTime(),
                            Calendar.getInstance().getTimeInMillis(),
                            new GregorianCalendar().getTimeInMillis()))
                    .containsOnly(simulation.world().clock().millis());
            assertThat(List.of(System.nanoTime(), nanos.getAsLong()))
                    .containsOnly(simulation.now().minusSeconds(5).toNanos());
        });
        assertThat(System.nanoTime()).isEqualTo(simulation.now().toNanos());
    }

    @SimulationTest
    void sleeping_takes_virtual_time_and_can_be_ended(Simulation simulation) throws InterruptedException {
        Thread.sleep(1000);
        onNode(simulation, node -> {
            Thread.sleep(1000, 0);
            Thread.sleep(Duration.ofSeconds(1));
            SECONDS.sleep(1);
            LockSupport.parkNanos(SECONDS.toNanos(1));
            Thread self = Thread.currentThread();
            simulation.world().spawn("interrupter", self::interrupt);
            assertThatThrownBy(() -> Thread.sleep(60_000)).isInstanceOf(InterruptedException.class);
            simulation.world().spawn("waker", () -> LockSupport.unpark(self));
            LockSupport.parkNanos(Long.MAX_VALUE);
            assertThatThrownBy(() -> Thread.sleep(-1)).isInstanceOf(IllegalArgumentException.class);
            assertThat(simulation.now().toSeconds()).isEqualTo(5);
        });
    }

    @SimulationTest
    void an_interrupt_also_ends_a_wait_in_starling(Simulation simulation) {
        onNode(simulation, node -> {
            Duration began = simulation.now();
            Thread self = Thread.currentThread();
            simulation.world().spawn("interrupter", self::interrupt);
            assertThatThrownBy(() -> simulation.world().pending().await(Duration.ofSeconds(10)))
                    .isInstanceOf(PeerException.class);
            assertThat(Thread.interrupted()).isTrue();
            self.interrupt();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(simulation.now()).isEqualTo(began);
        });
    }

    @SimulationTest
    void an_early_unpark_ends_the_next_park_and_no_other_wait(Simulation simulation) {
        onNode(simulation, node -> {
            Thread self = Thread.currentThread();
            simulation.world().spawn("waker", () -> LockSupport.unpark(self));
            SECONDS.sleep(1);
            LockSupport.parkNanos(SECONDS.toNanos(10));
            LockSupport.parkNanos(SECONDS.toNanos(2));
            assertThat(simulation.now().toSeconds()).isEqualTo(3);
        });
    }

    @SimulationTest
    void random_values_depend_only_on_the_seed(Simulation simulation) {
        onNode(simulation, node -> {
            Thread.sleep(simulation.seed());
            List<Integer> shuffled =
                    new ArrayList<>(IntStream.range(0, 20).boxed().toList());
            Collections.shuffle(shuffled);
            Supplier<Random> constructor = Random::new;
            List<Object> values = List.of(
                    shuffled.hashCode(),
                    Lazy.draw(),
                    SHARED.nextInt(),
                    SHARED.nextGaussian(),
                    constructor.get().nextLong(),
                    Math.random(),
                    UUID.randomUUID(),
                    ThreadLocalRandom.current().nextInt(),
                    new SecureRandom().nextLong(),
                    new SplittableRandom().split().nextLong(),
                    RandomGenerator.getDefault().nextLong(),
                    RandomGenerator.of("Xoshiro256PlusPlus").nextLong(),
                    Arrays.hashCode(KeyPairGenerator.getInstance("X25519")
                            .generateKeyPair()
                            .getPublic()
                            .getEncoded()),
                    kotlin.random.Random.Default.nextLong());
            node.log(values.toString());
            System.out.println("values of " + simulation.seed() + ": " + values);
            System.out.println("constants: " + List.of(Lazy.ID, Lazy.START_NS, Lazy.DRAWN));
        });
    }

    @SimulationTest
    void seeded_generators_keep_their_sequences(Simulation simulation) throws GeneralSecurityException {
        Random reseeded = new Random();
        reseeded.setSeed(7);
        assertThat(List.of(new Random(7).nextInt(), reseeded.nextInt())).containsOnly(FIRST_OF_SEED_7);
        SecureRandom one = SecureRandom.getInstance("SHA1PRNG");
        SecureRandom other = SecureRandom.getInstance("SHA1PRNG");
        one.setSeed(7);
        other.setSeed(7);
        assertThat(one.nextLong()).isEqualTo(other.nextLong());
    }

    @SimulationTest
    void futures_run_and_time_out_in_virtual_time(Simulation simulation) {
        onNode(simulation, node -> {
            assertThatThrownBy(() -> new CompletableFuture<>().get(10, SECONDS)).isInstanceOf(TimeoutException.class);
            assertThatThrownBy(new CompletableFuture<>().orTimeout(10, SECONDS)::join)
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThat(new CompletableFuture<>()
                            .completeOnTimeout("late", 10, SECONDS)
                            .get())
                    .isEqualTo("late");
            long endNs = CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(10, SECONDS))
                    .thenApplyAsync(nothing -> System.nanoTime())
                    .join();
            assertThat(Duration.ofNanos(endNs).toSeconds()).isEqualTo(40);
        });
    }

    @SimulationTest
    void a_default_cache_expires(Simulation simulation) {
        onNode(simulation, node -> {
            Cache<String, String> cache = Caffeine.newBuilder()
                    .expireAfterWrite(Duration.ofSeconds(30))
                    .build();
            cache.put("key", "value");
            Files.writeString(node.folder().resolve("file"), "A simulated file is not reported.");
            SECONDS.sleep(29);
            assertThat(cache.getIfPresent("key")).isNotNull();
            SECONDS.sleep(2);
            assertThat(cache.getIfPresent("key")).isNull();
        });
    }

    @SimulationTest
    void peers_connect(Simulation simulation) {
        onNode(simulation, node -> {
            node.openPeer();
            simulation.world().sleep(Duration.ofSeconds(5));
        });
        System.out.println(
                "trace of " + simulation.seed() + ": " + simulation.world().traceHash());
    }

    @Test
    void other_tests_keep_the_real_clock_and_real_randomness() throws InterruptedException {
        long beganNs = System.nanoTime();
        Thread.sleep(2);
        assertThat(System.nanoTime()).isGreaterThan(beganNs);
        assertThat(Instant.now())
                .isAfter(ProcessHandle.current()
                        .info()
                        .startInstant()
                        .orElseThrow()
                        .minusSeconds(60));
        System.out.println("outside: " + SHARED.nextLong());
    }
}
