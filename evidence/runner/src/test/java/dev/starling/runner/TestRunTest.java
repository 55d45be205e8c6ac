package dev.starling.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestRunTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            MixedResults;                                 '';     5 2 2
            MixedResults#passes;                          '';     1 0 0
            dev.starling.runner.Mixed*#passes*;           '';     4 0 0
            MixedResults#passes+fails;                    '';     1 1 0
            MixedResults,!MixedResults#fails,!*#nested;   '';     4 0 2
            MixedResults#nested;                          '';     1 1 0
            MixedResults;                                 more;   3 0 0
            MixedResults#passes*;                         !more;  1 0 0
            """)
    void the_selected_tests_count_as_passed_failed_or_skipped(String patterns, String tags, String counts)
            throws Exception {
        assertThat(run(patterns, tags)).isEqualTo(counts);
    }

    @Test
    void each_pattern_that_matches_no_test_is_a_failure() throws Exception {
        assertThat(run("MixedResults#passes+renamed,Results", "")).isEqualTo("1 2 0");
        assertThat(output.toString(UTF_8)).contains("No test matches MixedResults#renamed", "No test matches Results");
    }

    @Test
    void failures_and_skips_are_printed_with_their_reasons() throws Exception {
        run("MixedResults", "");
        assertThat(output.toString(UTF_8))
                .contains(
                        "FAIL  MixedResults#fails",
                        "the planted failure",
                        "skip  MixedResults#aborts: a program is missing")
                .doesNotContain("pass  MixedResults");
    }

    @Test
    void exclusions_alone_select_all_other_test_classes() {
        TestSelection selection = new TestSelection("!SlowTest");
        assertThat(selection.includes(new TestSelection.Test("p.QuickTest", "works")))
                .isTrue();
        assertThat(selection.includes(new TestSelection.Test("p.SlowTest", "works")))
                .isFalse();
        assertThat(selection.mayInclude("p.LinkBench")).isFalse();
    }

    private String run(String patterns, String tags) throws Exception {
        Path classes = Path.of(
                getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        return TestRun.run(
                        TestRun.topLevelClasses(classes, ""),
                        new TestSelection(patterns),
                        tags,
                        new PrintStream(output, true, UTF_8))
                .counts();
    }
}
