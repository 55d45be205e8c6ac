package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.counters.CounterCatalog;
import dev.starling.internal.host.counters.CounterDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeedMetricTest {
    @Test
    void the_page_in_the_manual_includes_the_reference() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../docs/reference/metrics.md")))
                .contains("<!-- docs/build-site inserts the output of SeedMetricReference here. -->");
    }

    @Test
    void the_reference_explains_every_metric() {
        String reference = SeedMetricReference.markdown();
        assertThat(SeedMetric.values()).allSatisfy(metric -> {
            assertThat(metric.family.help()).isNotBlank();
            assertThat(reference)
                    .containsOnlyOnce("\n| `" + metric.family.name() + "` |")
                    .contains(metric.family.help());
        });
    }

    @Test
    void no_metric_shares_its_name_with_another_or_with_a_counter_of_the_peer() {
        Stream<String> ofPeer = CounterCatalog.SECTIONS.stream()
                .flatMap(section -> section.definitions().stream())
                .map(CounterDefinition::prometheusName);
        Stream<String> ofSeed = Stream.of(SeedMetric.values()).map(metric -> metric.family.name());
        assertThat(Stream.concat(ofPeer, ofSeed).map(name -> name.replaceFirst("_total$", "")))
                .doesNotHaveDuplicates();
    }
}
