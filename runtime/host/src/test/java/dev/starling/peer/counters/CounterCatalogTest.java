package dev.starling.peer.counters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CounterCatalogTest {
    private static final List<CounterDefinition> ALL = CounterCatalog.SECTIONS.stream()
            .flatMap(section -> section.definitions().stream())
            .toList();

    @Test
    void the_reference_page_has_exactly_the_tables_of_the_catalog() throws IOException {
        StringBuilder tables = new StringBuilder();
        for (CounterCatalog.Section section : CounterCatalog.SECTIONS) {
            tables.append("\n## " + section.title()
                    + "\n\n| Name | Type | Unit | Meaning | Metric |\n|---|---|---|---|---|\n");
            for (CounterDefinition one : section.definitions()) {
                String type = one.isGauge() ? "gauge" : "counter";
                tables.append("| `%s` | %s | %s | %s | `%s` |\n"
                        .formatted(one.pattern(), type, one.unit(), one.description(), one.prometheusName()));
            }
        }
        String page = Files.readString(Path.of("../../docs/reference/counters.md"));
        assertThat(page.substring(page.indexOf("\n## "))).isEqualToNormalizingNewlines(tables.toString());
    }

    @Test
    void no_definition_is_hidden_by_an_earlier_one_or_shares_its_metric() {
        for (CounterDefinition definition : ALL) {
            String name = definition.pattern().replaceAll("[A-Z]{2,}", "x");
            assertThat(CounterCatalog.samples(Map.of(name, 1L))
                            .getFirst()
                            .definition()
                            .pattern())
                    .isEqualTo(definition.pattern());
        }
        assertThat(ALL).extracting(CounterDefinition::meterName).doesNotHaveDuplicates();
    }

    @Test
    void the_codes_in_a_name_become_labels() {
        CounterCatalog.Sample sample = CounterCatalog.samples(Map.of("resources.system.streams.in", 3L))
                .getFirst();
        assertThat(sample.labels()).isEqualTo(Map.of("scope", "system", "direction", "in"));
        assertThat(sample.definition().isGauge()).isTrue();
    }

    @Test
    void a_repeated_counter_is_omitted_and_an_unknown_one_is_not() {
        assertThat(CounterCatalog.samples(Map.of("links.links-open", 1L, "net.links-open", 1L, "custom", 2L)))
                .extracting(sample -> sample.definition().prometheusName())
                .containsExactlyInAnyOrder("starling_links_open", "starling_other");
    }
}
