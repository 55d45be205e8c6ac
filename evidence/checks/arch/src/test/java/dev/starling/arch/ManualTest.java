package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Java code of the README and the manual, as it stands on the page. */
class ManualTest {
    private static final List<Snippet> SNIPPETS = Snippet.ofManual();

    private static CompiledSnippets compiled;

    @BeforeAll
    static void compile(@TempDir Path folder) {
        compiled = new CompiledSnippets(SNIPPETS, folder);
    }

    @Test
    void the_examples_and_their_outputs_are_found() {
        assertThat(SNIPPETS).hasSizeGreaterThan(10);
        assertThat(SNIPPETS).filteredOn(example -> example.output().isPresent()).hasSizeGreaterThan(2);
    }

    @TestFactory
    @Tag("large")
    Stream<DynamicTest> the_readme_and_the_simulated_examples_run() {
        return compiled.tests(example -> !needsSystemTier(example));
    }

    @TestFactory
    @Tag("system")
    Stream<DynamicTest> the_examples_with_real_sockets_or_many_seeds_run() {
        return compiled.tests(ManualTest::needsSystemTier);
    }

    private static boolean needsSystemTier(Snippet example) {
        return example.source().contains("@SimulationTest")
                || (example.source().contains("RealWorld.open()")
                        && !example.page().equals("README.md"));
    }
}
