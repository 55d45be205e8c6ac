package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.EndsBusy;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** A test cannot forget to check the accounts of its worlds. */
class AccountsExtensionTest {
    /** These tests do not mention a check. Only {@link #failureOf} runs them. */
    static class Samples {
        private final SimulatedWorld world = SimulatedWorld.seeded(1);
        private final Peer server = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));

        private void openStream() {
            server.handle("/test", stream -> stream.readAll(1));
            world.peer(options -> options.srp(false)).open(server.addresses().getFirst(), "/test");
        }

        @Test
        void leavesStream() {
            openStream();
        }

        @Test
        void leavesStreamAndCloses() {
            openStream();
            world.close();
        }

        @Test
        @StillUses(accounts = StillUses.OPEN_STREAM, reason = "a sample")
        void declaresStream() {
            openStream();
        }

        @Test
        @StillUses(accounts = "internal.host.flow.", reason = "a sample")
        void declaresAnotherAccount() {
            openStream();
        }

        @Test
        @EndsBusy("a sample")
        void endsBusy() {
            openStream();
            Duration before = world.elapsed();
            world.close();
            assertThat(world.elapsed().minus(before)).isLessThan(ofSeconds(10));
        }

        @Test
        @EndsBusy("a sample")
        void losesLease() {
            InternalHost.of(ProtocolHost.of(server))
                    .budgets()
                    .get(HeapBudgets.Use.BUFFERS)
                    .lease()
                    .resize(100);
        }

        @Test
        void callsBaseline() {
            openStream();
            Baseline.close(world, Baseline.OPEN_STREAM);
        }

        @Test
        void failsByItself() {
            openStream();
            throw new AssertionError("its own failure");
        }
    }

    static class Campaigns {
        @SimulationTest(
                seeds = 1,
                faults = {})
        void forgetsBaseline(Simulation simulation) {
            simulation.world().run(ofSeconds(1));
        }
    }

    /** Returns the messages of a sample's failure, or an empty string if it passes. */
    private static String failureOf(String sample) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(
                                        AccountsExtensionTest.class.getName() + "$" + sample))
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .build(),
                        listener);
        assertThat(listener.getSummary().getTestsStartedCount()).isOne();
        return listener.getSummary().getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .flatMap(failure -> Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed())))
                .map(Throwable::getMessage)
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "Samples#leavesStream, IDLE internal.host.serving.InFlight running[stream] is 1",
        "Samples#leavesStreamAndCloses, IDLE internal.host.serving.InFlight running[stream] is 1",
        "Samples#declaresAnotherAccount, IDLE internal.host.serving.InFlight running[stream] is 1",
        "Samples#losesLease, BUSY internal.host.flow.ByteBudget usedBytes is 100 above",
        "Samples#losesLease, CLOSED internal.host.flow.ByteBudget usedBytes is 100",
        "Campaigns#forgetsBaseline(dev.starling.junit.Simulation), checks no accounts"
    })
    void a_test_fails_at_the_stage_that_finds_its_leak(String sample, String message) {
        assertThat(failureOf(sample)).contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"declaresStream", "endsBusy", "callsBaseline"})
    void a_declared_exception_passes(String sample) {
        assertThat(failureOf("Samples#" + sample)).isEmpty();
    }

    @Test
    void a_failed_test_reports_only_its_own_failure() {
        assertThat(failureOf("Samples#failsByItself")).isEqualTo("its own failure");
    }

    /** Fails if the build or the test runner does not detect the extension. */
    @Nested
    class InThisRun {
        private static SimulatedWorld world;
        private static Peer peer;

        @Test
        void a_world_that_is_left_open_is_closed_after_its_test() {
            world = SimulatedWorld.seeded(1);
            peer = world.peer(options -> options.srp(false));
            assertThat(world.contains(peer)).isTrue();
        }

        @AfterAll
        static void checkClosed() {
            assertThat(world.contains(peer)).isFalse();
        }
    }
}
