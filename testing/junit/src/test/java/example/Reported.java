package example;

import static example.Redirected.onNode;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Tests whose reports {@code AgentTest} reads. Most of them fail on purpose. */
class Reported {
    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final Timer TIMER = new Timer(/* isDaemon= */ true);

    @SimulationTest
    void escapes(Simulation simulation) {
        onNode(simulation, node -> {
            awaitSharedTimer();
            var timer = Executors.newSingleThreadScheduledExecutor();
            timer.schedule(() -> {}, 1, TimeUnit.HOURS);
            timer.shutdownNow();
            try (var pool = Executors.newFixedThreadPool(1)) {
                assertThat(CompletableFuture.supplyAsync(System::nanoTime, pool).join())
                        .isNotEqualTo(System.nanoTime());
            }
            assertThat(new CountDownLatch(1).await(50, MILLISECONDS)).isFalse();
            assertThat(Files.exists(Path.of("absent"))).isFalse();
            DatagramChannel.open().close();
        });
    }

    /** The timer's thread is older than the run, and a timeout in virtual time would overtake it. */
    private static void awaitSharedTimer() throws Exception {
        CompletableFuture<Boolean> fired = new CompletableFuture<>();
        TIMER.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        fired.complete(true);
                    }
                },
                100);
        assertThat(fired.get(1, TimeUnit.MINUTES)).isTrue();
    }

    @SimulationTest
    void logs(Simulation simulation) {
        onNode(simulation, node -> {
            simulation.world().sleep(Duration.ofSeconds(7).minus(simulation.now()));
            System.getLogger("dev.starling.rpc").log(System.Logger.Level.WARNING, "from Starling");
            LoggerFactory.getLogger("example.Shop").warn("from {}", "SLF4J", new IOException("broken"));
            LoggerFactory.getLogger("example.Shop").trace("below the level");
            LoggerFactory.getLogger("example.Shop").atInfo().log("from the fluent API");
            System.getLogger("example.Shop").log(System.Logger.Level.WARNING, "from {0}", "System.Logger");
            Logger.getLogger("example.Shop").info("from JUL");
            useEveryOverload();
            throw new AssertionError("on purpose");
        });
    }

    private static void useEveryOverload() {
        var logger = LoggerFactory.getLogger("example.Shop");
        Marker marker = MarkerFactory.getMarker("audit");
        Object array = new String[] {"a", "b"};
        logger.info("plain 0");
        logger.info("plain {}", array);
        logger.info("plain {}{}{}", 1, 2, 3);
        logger.error(marker, "marked 0");
        logger.error(marker, "marked {}", array);
        logger.error(marker, "marked {}{}{}", 1, 2, 3);
    }

    @SimulationTest
    void diverges(Simulation simulation) {
        onNode(simulation, node -> simulation.world().sleep(Duration.ofMillis(RUNS.incrementAndGet())));
    }
}
