package dev.starling.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
@EnabledOnOs(OS.LINUX)
class ServiceNotifierTest {
    @ParameterizedTest
    @CsvSource({"1000000, 500", "60000000, 5000"})
    void the_health_is_checked_twice_within_the_watchdog_timeout_and_at_least_every_five_seconds(
            String timeoutMicros, long intervalMs) {
        ServiceNotifier notifier =
                new ServiceNotifier(Map.of("NOTIFY_SOCKET", "@unused", "WATCHDOG_USEC", timeoutMicros), _ -> {});
        assertThat(notifier.watchdogInterval()).contains(Duration.ofMillis(intervalMs));
    }
}
