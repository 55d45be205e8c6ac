package dev.starling.study.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BenchCommandTest {
    @Test
    void the_text_has_measurements_and_no_verdicts() {
        Result result = Cli.run("bench", "srp", "--only", "sync");
        assertThat(result.exitCode()).isZero();
        assertThat(result.lines().getFirst()).matches("benchmark +measured runs");
        assertThat(result.lines()).hasSize(6);
        assertThat(result.out()).doesNotContain("target", "holds", "HOLD", "≤", "≥");
    }

    @Test
    void the_json_has_measurements_and_no_verdicts() {
        Result result = Cli.run("bench", "srp", "--only", "sync", "--json");
        assertThat(result.exitCode()).isZero();
        for (String field : "event name claim source value unit runs".split(" ", -1)) {
            assertThat(result.lines().getFirst()).contains("\"" + field + "\":");
        }
        assertThat(result.out()).doesNotContain("\"aim", "\"holds\"");
    }
}
