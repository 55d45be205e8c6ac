package dev.starling.internal.host.counters;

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
    void the_page_in_the_manual_includes_the_reference() throws IOException {
        assertThat(Files.readAllLines(Path.of("../docs/reference/counters.md")))
                .contains("<!-- docs/build-site inserts the output of CounterReference here. -->");
    }

    @Test
    void the_reference_explains_every_counter() {
        String reference = CounterReference.markdown();
        assertThat(ALL).allSatisfy(definition -> {
            assertThat(definition.description()).isNotBlank();
            assertThat(reference)
                    .containsOnlyOnce("\n| `" + definition.pattern() + "` |")
                    .contains(definition.description(), definition.prometheusName());
        });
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
