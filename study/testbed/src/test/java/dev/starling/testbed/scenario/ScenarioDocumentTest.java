package dev.starling.testbed.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testbed.check.Checks;
import dev.starling.testbed.demo.DemoKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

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

    @Test
    void the_file_on_the_page_can_be_read() throws IOException {
        String yaml = find("(?s)```yaml\n(.*?)```", page()).getFirst();
        Scenario scenario = ScenarioFile.parse(yaml.replace("world: any ", "world: simulated "));
        assertThat(scenario.events()).hasSize(4);
        assertThat(scenario.links().nat()).isEqualTo("srp-30");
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
        for (String name : ScenarioLibrary.DEMOS) {
            DemoScenario lesson = DemoScenario.parse(text(name));
            for (DemoKind.Command command : DemoKind.parse(lesson.demo()).commands()) {
                assertThat(DemoReference.markdown()).contains("`" + command.form() + "`");
            }
        }
    }

    @Test
    void every_bundled_scenario_says_what_it_shows() {
        assertThat(ScenarioLibrary.NAMES)
                .noneMatch(name -> ScenarioFile.parse(text(name)).about().isBlank());
        assertThat(ScenarioLibrary.OVERLAYS)
                .noneMatch(name -> OverlayScenario.parse(text(name)).about().isBlank());
        assertThat(ScenarioLibrary.DEMOS)
                .noneMatch(name -> DemoScenario.parse(text(name)).about().isBlank());
    }

    private static String text(String name) {
        return ScenarioLibrary.text(name).orElseThrow();
    }
}
