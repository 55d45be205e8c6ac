package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.SimulatedRun;
import dev.starling.testbed.check.Checks;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.overlay.OverlayChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** docs/reference/scenarios.md says what is there. */
class ScenarioDocumentTest {
    private static String page() throws IOException {
        return Files.readString(Path.of("../../docs/reference/scenarios.md"));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }

    static List<String> filesOnThePage() throws IOException {
        return find("(?s)```yaml\n(.*?)```", page());
    }

    @ParameterizedTest
    @MethodSource("filesOnThePage")
    @Tag("large")
    void each_file_on_the_page_passes_as_it_is_printed(String yaml) {
        try (SimulatedRun played = SimulatedRun.play(ScenarioFile.parse(yaml))) {
            assertThat(played.run().script().checks())
                    .isNotEmpty()
                    .allMatch(check -> check.verdict().held());
        }
    }

    @Test
    void the_checks_on_the_page_are_those_that_there_are() throws IOException {
        TreeSet<String> checks = new TreeSet<>(Checks.names());
        checks.addAll(OverlayChecks.names());
        assertThat(new TreeSet<>(find("^\\| `([a-z-]+): ", page()))).isEqualTo(checks);
    }

    @Test
    void the_page_has_every_command_of_the_bundled_demonstrations() throws IOException {
        assertThat(page()).contains("<!-- docs/build-site inserts the output of DemoReference here. -->");
        for (DemoKind demo : DemoKind.ALL) {
            assertThat(ScenarioLibrary.named("lesson-" + demo.label())).isPresent();
            demo.forms().forEach(form -> assertThat(DemoReference.markdown()).contains("`" + form.syntax() + "`"));
        }
    }

    @Test
    void every_bundled_scenario_says_what_it_shows() {
        assertThat(ScenarioLibrary.all()).noneMatch(scenario -> scenario.about().isBlank());
    }
}
