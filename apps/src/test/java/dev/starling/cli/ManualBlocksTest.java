package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Each fenced block of the manual is checked, here or elsewhere, or says why it is not (evidence/manual/README.md). */
class ManualBlocksTest {
    private static final Path ROOT = Path.of("..");
    private static final String PEER_ID = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";
    private static final Pattern BLOCK =
            Pattern.compile("(?m)^( *<!-- Not run, because .*\\R)? *```(\\w*)\\R((?s:.*?))^ *```$");

    /** The pages whose commands {@code evidence/manual/run} types. */
    private static final Pattern TYPED = Pattern.compile("README\\.md|docs/(tutorials|how-to|concepts)/.*");

    private static final Set<String> WITH_OWN_TEST = Set.of("docs/reference/lab.md", "docs/reference/scenarios.md");

    @TestFactory
    List<DynamicTest> each_block_is_checked_or_says_why_it_is_not(@TempDir Path home) throws IOException {
        for (String contact : List.of("laptop", "nas")) {
            assertThat(cli(home).call("contacts", "add", contact, PEER_ID).exitCode())
                    .isZero();
        }
        List<DynamicTest> tests = new ArrayList<>();
        for (String page : pages()) {
            for (Matcher block = BLOCK.matcher(read(page)); block.find(); ) {
                String language = block.group(2);
                String code = block.group(3);
                if (block.group(1) == null) {
                    tests.add(dynamicTest(page + ": " + language, () -> check(page, language, code, home)));
                }
            }
        }
        assertThat(tests).hasSizeGreaterThan(100);
        return tests;
    }

    private static void check(String page, String language, String code, Path home) throws IOException {
        switch (language) {
            // ManualTest runs the first two, and the others are output.
            case "java", "diff", "text", "console" -> {}
            case "sh" -> assertThat(page).matches(TYPED);
            case "toml" -> {
                Files.writeString(home.resolve("config.toml"), code);
                Cli.Result result = cli(home).call("config");
                assertThat(result.exitCode()).as(result.out()).isZero();
                assertThat(result.out()).contains(code.substring(code.indexOf('[') + 1, code.indexOf(']')));
            }
            case "xml" -> assertThat(read("docs/tutorials/find-a-bug.md")).containsIgnoringWhitespaces(code);
            case "kotlin" ->
                assertThat(read("examples/kotlin-client/src/main/kotlin/Guest.kt"))
                        .contains(code.lines().toList());
            default -> fail("add a check for this language, or the mark <!-- Not run, because REASON -->");
        }
    }

    private static Cli cli(Path home) {
        return new Cli().variable("STARLING_HOME", home.toString());
    }

    private static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), files)
                    .map(file -> ROOT.relativize(file).toString().replace('\\', '/'))
                    .filter(page -> page.endsWith(".md") && !WITH_OWN_TEST.contains(page))
                    .sorted()
                    .toList();
        }
    }

    private static String read(String name) throws IOException {
        return Files.readString(ROOT.resolve(name));
    }
}
