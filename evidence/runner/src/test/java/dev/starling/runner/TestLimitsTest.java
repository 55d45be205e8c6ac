package dev.starling.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.TestIdentifier;

final class TestLimitsTest {
    @Test
    void a_test_that_does_not_end_is_reported_with_its_stack() throws Exception {
        CompletableFuture<String> report = new CompletableFuture<>();
        new TestDeadline(Duration.ofMillis(10), report::complete)
                .executionStarted(TestIdentifier.from(new EngineDescriptor(UniqueId.forEngine("test"), "endless")));
        assertThat(report.get(1, TimeUnit.MINUTES)).contains("endless has not ended", "TestLimitsTest.a_test_that");
    }

    @Test
    void a_tag_must_fit_the_measured_time() {
        assertThat(TagRule.correction(Set.of("slow"), 3, 0.2)).contains("large");
        assertThat(TagRule.correction(Set.of("slow", "system"), 30, 0.2)).isEmpty();
        assertThat(TagRule.correction(Set.of(), 20, 20)).contains("large");
        assertThat(TagRule.correction(Set.of("large"), 20, 20)).isEmpty();
        assertThat(TagRule.correction(Set.of("large"), 200, 200)).contains("slow");
    }
}
