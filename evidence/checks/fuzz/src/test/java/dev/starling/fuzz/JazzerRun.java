package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs the targets under Jazzer in a child process. Only the script {@code run} starts it. Inputs that reach new code collect in
 * target/fuzz, so that the next run continues from them.
 */
final class JazzerRun {
    private static final Path FOLDER = Path.of("target", "fuzz").toAbsolutePath();
    private static final int SECONDS = Integer.getInteger("starling.fuzz.seconds", 60);
    private static final String SELECTION = System.getProperty("starling.fuzz.target", "all");
    private static final List<FuzzTarget> TARGETS = JazzerEntry.select(SELECTION);

    @Test
    void no_input_is_found_that_breaks_a_promise() throws IOException, InterruptedException {
        Path folder = FOLDER.resolve(SELECTION);
        Path found = Files.createDirectories(folder.resolve("found"));
        Path log = folder.resolve("log.txt");
        int exit = new ProcessBuilder(command(folder, found))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
        lines.stream()
                .filter(line -> line.contains(" cov: "))
                .reduce((first, second) -> second)
                .ifPresent(last -> System.out.println(SELECTION + ": " + last.strip()));
        assertThat(exit)
                .as("%s: %s\n%s", SELECTION, findings(folder), tail(lines))
                .isZero();
    }

    private static List<String> command(Path folder, Path found) throws IOException {
        Path seeds = Files.createDirectories(folder.resolve("seeds"));
        int number = 0;
        for (int index = 0; index < TARGETS.size(); index++) {
            for (byte[] input : Corpus.of(TARGETS.get(index))) {
                ByteBuffer seed =
                        ByteBuffer.allocate(1 + input.length).put((byte) index).put(input);
                Files.write(seeds.resolve("seed" + number++), seed.array());
            }
        }
        long initialInputs;
        try (Stream<Path> earlier = Files.list(found)) {
            initialInputs = number + earlier.count();
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx600m",
                "-XX:+UseSerialGC",
                "-XX:+EnableDynamicAgentLoading",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + SELECTION + " " + initialInputs,
                "--instrumentation_includes=dev.starling.**",
                "--instrumentation_excludes=" + JazzerEntry.class.getName(),
                "--reproducer_path=" + folder,
                "-artifact_prefix=" + folder + "/",
                "-max_total_time=" + SECONDS * TARGETS.size(),
                "-max_len=" + (1 + Mutator.BYTES_MAX),
                // This includes the time to instrument the classes that an input loads, which exceeds 10 s on a busy
                // machine.
                "-timeout=30"));
        List<String> words = TARGETS.stream()
                .flatMap(target -> target.dictionary().stream())
                .distinct()
                .map(JazzerRun::quoted)
                .toList();
        if (!words.isEmpty()) {
            command.add("-dict=" + Files.write(folder.resolve("dictionary"), words));
        }
        command.add(found.toString());
        command.add(seeds.toString());
        return command;
    }

    private static String quoted(String word) {
        return '"' + HexFormat.of().withPrefix("\\x").formatHex(word.getBytes(StandardCharsets.UTF_8)) + '"';
    }

    private static String findings(Path folder) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(JazzerRun::isFinding).toList()) {
                byte[] input = Files.readAllBytes(file);
                text.append("\nto keep, append to corpus/")
                        .append(TARGETS.get(JazzerEntry.targetIndex(input, TARGETS)))
                        .append(".txt: ")
                        .append(Corpus.line(JazzerEntry.payload(input)));
            }
        }
        return text.toString();
    }

    private static boolean isFinding(Path file) {
        return file.getFileName().toString().matches("(crash|timeout|oom|slow-unit)-.*");
    }

    private static String tail(List<String> lines) {
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
    }
}
