package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.counters.CounterCatalog;
import dev.starling.peer.counters.CounterDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SeedMetricTest {
    @Test
    void the_reference_page_lists_exactly_the_metrics_of_a_seed() throws IOException {
        List<String> rows = Stream.of(SeedMetric.values())
                .map(metric -> "| `%s` | %s | %s | %s |"
                        .formatted(
                                metric.family.name(),
                                metric.family.type().name().toLowerCase(Locale.ROOT),
                                String.join(", ", metric.labels),
                                metric.family.help()))
                .toList();
        assertThat(Files.readAllLines(Path.of("../docs/reference/metrics.md")))
                .filteredOn(line -> line.matches("\\| `(libp2p|starling)_.*"))
                .containsExactlyElementsOf(rows);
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
