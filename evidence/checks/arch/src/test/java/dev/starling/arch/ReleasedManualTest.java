package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** A program that follows the user docs of the release keeps working (docs/reference/compatibility.md). */
@Tag("system")
class ReleasedManualTest {
    private static final String SNIPPETS = "evidence/compat/releases/a8a3ed02b/snippets";

    @TestFactory
    Stream<DynamicTest> the_frozen_snippets_compile_and_run(@TempDir Path folder) {
        List<Snippet> snippets = Snippet.frozen(Sources.repositoryFile(SNIPPETS));
        assertThat(snippets).hasSizeGreaterThan(20);
        return new CompiledSnippets(snippets, folder).tests(snippet -> true);
    }
}
