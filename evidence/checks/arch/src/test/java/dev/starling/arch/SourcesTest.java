package dev.starling.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules that only the sources show. */
final class SourcesTest {
    private static final int METHOD_LINES_MAX = 60;

    private static final Map<Path, SourceScan> SCANS = scanAll();

    @Test
    void the_sources_of_the_house_are_found() {
        assertThat(Sources.main())
                .extracting(Sources::name)
                .contains(
                        "core/src/main/java/dev/starling/core/Machine.java",
                        "protocols/srp/src/main/java/dev/starling/internal/srp/SrpMachine.java");
        assertThat(Sources.all())
                .extracting(Sources::name)
                .contains("evidence/checks/arch/src/test/java/dev/starling/arch/SourcesTest.java");
    }

    @Test
    void no_method_is_longer_than_60_lines() {
        assertThat(scans().flatMap(scan -> scan.longMethods.stream())).isEmpty();
    }

    @Test
    void a_switch_over_a_sealed_vocabulary_has_no_default() {
        // The inspector only watches, and shows a selection of the inputs and outputs.
        assertThat(SealedTypes.of(SCANS.values()).switchesWithDefault())
                .allMatch(place -> place.contains("/inspector/recording/"));
    }

    @Test
    void no_decision_depends_on_the_text_of_a_message() {
        Map<String, Integer> allowed = Sources.read(Sources.repositoryFile("evidence/checks/arch/text-decisions.tsv"))
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\t"))
                .collect(Collectors.toMap(row -> row[0], row -> Integer.valueOf(row[1])));
        assertThat(SCANS.entrySet().stream()
                        .filter(scan -> !Sources.name(scan.getKey()).startsWith("evidence"))
                        .filter(scan -> scan.getValue().textDecisions.size()
                                > allowed.getOrDefault(
                                        scan.getKey().getFileName().toString(), 0))
                        .flatMap(scan -> scan.getValue().textDecisions.stream()))
                .as("decisions that need an exception type, Errno, Subcode or CloseCode instead")
                .isEmpty();
    }

    @Test
    void each_form_of_a_decision_on_a_text_is_found() {
        SourceScan scan = SourceScan.of("Broken.java", """
                class Broken {
                    void decide() {
                        String text = String.valueOf(e.getMessage()).toLowerCase();
                        text.contains("refused");
                        GIVEN_UP.equals(e.getMessage());
                        PATTERN.matcher(attempt.reason());
                        PHRASES.stream().anyMatch(reason::contains);
                        line.startsWith("no answer");
                        attempt.code().equals("reset");
                        world.name().equals("real");
                        switch (e.getReason()) { case "Busy" -> {} }
                    }
                    void allowed() {
                        problem.equals(lastProblem);
                        text.startsWith("/ipfs/");
                    }
                }
                """, 60);
        assertThat(scan.textDecisions).hasSize(8).startsWith("Broken.java:4").endsWith("Broken.java:11");
    }

    @Test
    void machines_have_no_synchronized_blocks() {
        assertThat(SCANS.entrySet().stream()
                        .filter(scan -> isMachine(scan.getKey()))
                        .flatMap(scan -> scan.getValue().synchronizedBlocks.stream()))
                .isEmpty();
    }

    @Test
    void each_rule_finds_what_breaks_it() {
        SourceScan scan = SourceScan.of("Broken.java", """
                final class Broken {
                    sealed interface Event {}
                    record Up() implements Event {}
                    record Down() implements Event {}
                    int expression(Event event) {
                        return switch (event) {
                            case Up up -> 1;
                            default -> 2;
                        };
                    }
                    void statement(Event event) {
                        switch (event) {
                            case Up() -> {}
                            case null, default -> {}
                        }
                    }
                    void lock() {
                        synchronized (this) {
                            expression(null);
                        }
                    }
                    Runnable inside() {
                        return () -> {
                            synchronized (this) {}
                        };
                    }
                }
                """, 8);
        assertThat(SealedTypes.of(List.of(scan)).switchesWithDefault())
                .containsExactly("Broken.java:6", "Broken.java:12");
        assertThat(scan.synchronizedBlocks).containsExactly("Broken.java:18", "Broken.java:24");
        assertThat(scan.longMethods).isEmpty();
        assertThat(SourceScan.of("Broken.java", "class A {\n void a() {\n\n }\n}\n", 2).longMethods)
                .containsExactly("Broken.java:2 a has 3 lines");
    }

    @Test
    void what_is_allowed_is_not_reported() {
        SourceScan scan = SourceScan.of("Fine.java", """
                final class Fine {
                    sealed interface Event {}
                    record Up() implements Event {}
                    record Down() implements Event {}
                    int closed(Event event) {
                        return switch (event) {
                            case Up up -> 1;
                            case Down down -> 2;
                        };
                    }
                    int open(Object event) {
                        return switch (event) {
                            case Up up -> 1;
                            case String text -> 2;
                            default -> 3;
                        };
                    }
                    int number(int n) {
                        return switch (n) {
                            case 1 -> 1;
                            default -> 2;
                        };
                    }
                }
                """, 60);
        assertThat(SealedTypes.of(List.of(scan)).switchesWithDefault()).isEmpty();
        assertThat(scan.longMethods).isEmpty();
    }

    private static boolean isMachine(Path file) {
        String name = Sources.name(file);
        int at = name.indexOf("dev/starling/");
        Optional<Layer> layer =
                at < 0 ? Optional.empty() : Layer.of(name.substring(at).replace('/', '.'), House.ROOT);
        return layer.map(Layer.MACHINES::contains).orElse(false);
    }

    private static Stream<SourceScan> scans() {
        return SCANS.values().stream();
    }

    private static Map<Path, SourceScan> scanAll() {
        List<Path> files = Sources.main();
        List<SourceScan> found = SourceScan.of(
                files.stream()
                        .map(file -> SourceScan.source(Sources.name(file), Sources.read(file)))
                        .toList(),
                METHOD_LINES_MAX);
        Map<Path, SourceScan> scans = new LinkedHashMap<>();
        for (int i = 0; i < files.size(); i++) {
            scans.put(files.get(i), found.get(i));
        }
        return scans;
    }
}
