package dev.starling.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Compiles and runs the Java code of the README, the tutorials and the how-to guides, as it stands on the page. A block is a whole class, a test method or
 * a method body. A {@code text} block after it is its expected output, and a comment "Compiled only" before it keeps it from running.
 * If a {@code diff} block fixes a simulation test, the original must fail as the page says, and the fixed version must pass.
 */
class ManualTest {
    private record Example(
            String page, String name, String source, boolean runs, Optional<String> output, Optional<String> failure) {}

    private static final Pattern DIFF = Pattern.compile("```diff\n((?:-.*\n)+)((?:\\+.*\n)+)```");
    private static final Pattern FAILURE = Pattern.compile("Seed \\d+ failed at .*? s: (.*)");

    private static final Pattern BLOCK =
            Pattern.compile("(?s)(<!-- Compiled only[^>]*>\n)?```java\n(.*?)```(?:[^`#]*```text\n(.*?)```)?");
    private static final Pattern CLASS_NAME = Pattern.compile("public class (\\w+)");
    private static final String WRAPPER = """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import static org.assertj.core.api.Assertions.assertThat;
            import dev.starling.core.Bytes;
            import dev.starling.srp.ClusterKeys;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;
            import java.util.concurrent.CopyOnWriteArrayList;
            %s
            public class %s {
                public static void main(String[] arguments) throws Exception {
                    Path path = Path.of(arguments[0]);
                    %s
                }
                %s
            }
            """;
    private static final String IMPORTS = Stream.of(
                    "datagram",
                    "document",
                    "documents",
                    "http",
                    "inspector",
                    "ipfs",
                    "junit",
                    "net",
                    "net.files",
                    "net.torrent",
                    "net.tunnel",
                    "net.web",
                    "peer",
                    "reach",
                    "resumable",
                    "rpc",
                    "seed",
                    "sim",
                    "sockets",
                    "topics",
                    "transfer",
                    "webrtc")
            .map(name -> "import dev.starling." + name + ".*;")
            .collect(Collectors.joining());
    private static final List<Example> EXAMPLES = new ArrayList<>();

    @TempDir
    private static Path folder;

    @BeforeAll
    static void compile() throws IOException {
        read(Sources.repositoryFile("README.md"));
        for (String part : List.of("docs/tutorials", "docs/how-to", "docs/concepts")) {
            try (Stream<Path> pages = Files.list(Sources.repositoryFile(part))) {
                pages.filter(page -> page.toString().endsWith(".md")).sorted().forEach(ManualTest::read);
            }
        }
        List<JavaFileObject> sources = EXAMPLES.stream()
                .map(example -> SourceScan.source(example.name() + ".java", example.source()))
                .toList();
        List<String> options = List.of(
                "-proc:none",
                "-Xlint:deprecation",
                "-Werror",
                "--release",
                "21",
                "-d",
                folder.toString(),
                "-cp",
                System.getProperty("java.class.path"));
        StringWriter errors = new StringWriter();
        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, sources)
                .call();
        assertThat(compiled).as("%s", errors).isTrue();
    }

    private static void read(Path page) {
        Matcher block = BLOCK.matcher(Sources.read(page));
        while (block.find()) {
            String code = block.group(2);
            Matcher declared = CLASS_NAME.matcher(code);
            boolean whole = declared.find();
            String name = whole ? declared.group(1) : "Example" + EXAMPLES.size();
            String source = whole
                    ? code
                    : code.startsWith("@")
                            ? WRAPPER.formatted(IMPORTS, name, "", code)
                            : WRAPPER.formatted(IMPORTS, name, code, "");
            Matcher diff = DIFF.matcher(Sources.read(page));
            Optional<String> failure = Optional.empty();
            if (diff.find()) {
                String fixed = source.replace(
                                diff.group(1).replaceAll("(?m)^-", ""),
                                diff.group(2).replaceAll("(?m)^\\+", ""))
                        .replace(name, "Fixed" + name);
                EXAMPLES.add(new Example(Sources.name(page), "Fixed" + name, fixed, true, Optional.empty(), failure));
                failure = FAILURE.matcher(Sources.read(page))
                        .results()
                        .map(match -> match.group(1))
                        .findFirst();
            }
            EXAMPLES.add(new Example(
                    Sources.name(page),
                    name,
                    source,
                    block.group(1) == null,
                    Optional.ofNullable(block.group(3)),
                    failure));
        }
    }

    @Test
    void the_examples_and_their_outputs_are_found() {
        assertThat(EXAMPLES).hasSizeGreaterThan(10);
        assertThat(EXAMPLES).filteredOn(example -> example.output().isPresent()).hasSizeGreaterThan(2);
    }

    @TestFactory
    @Tag("large")
    Stream<DynamicTest> the_readme_and_the_simulated_examples_run() {
        return tests(example -> !needsSystemTier(example));
    }

    @TestFactory
    @Tag("system")
    Stream<DynamicTest> the_examples_with_real_sockets_or_many_seeds_run() {
        return tests(ManualTest::needsSystemTier);
    }

    private static boolean needsSystemTier(Example example) {
        return example.source().contains("@SimulationTest")
                || (example.source().contains("RealWorld.open()")
                        && !example.page().equals("README.md"));
    }

    private static Stream<DynamicTest> tests(Predicate<Example> selected) {
        return EXAMPLES.stream()
                .filter(selected.and(Example::runs))
                .map(example -> dynamicTest(example.page() + ": " + example.name(), () -> run(example)));
    }

    private static void run(Example example) throws IOException, ReflectiveOperationException, InterruptedException {
        if (example.source().contains("@SimulationTest")) {
            simulate(example);
            return;
        }
        PrintStream original = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        URL[] classes = {folder.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, ManualTest.class.getClassLoader())) {
            System.setOut(new PrintStream(printed, true, UTF_8));
            invoke(loader.loadClass(example.name()));
        } finally {
            System.setOut(original);
        }
        example.output()
                .ifPresent(expected -> assertThat(printed.toString(UTF_8)).isEqualToNormalizingNewlines(expected));
    }

    /** Calls the class's test methods, or else its main method. */
    private static void invoke(Class<?> type) throws ReflectiveOperationException {
        List<Method> tests = Stream.of(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Test.class))
                .toList();
        for (Method test : tests) {
            test.setAccessible(true);
            test.invoke(type.getConstructor().newInstance());
        }
        if (tests.isEmpty()) {
            String[] arguments = {folder.resolve(type.getName() + "-state").toString()};
            type.getMethod("main", String[].class).invoke(null, (Object) arguments);
        }
    }

    /** The agent changes the JDK's classes, so these examples get a JVM of their own. */
    private static void simulate(Example example) throws IOException, InterruptedException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", "dev.starling.junit.agent.Agent");
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path agent = folder.resolve(example.name() + "-agent.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();
        Path output = folder.resolve(example.name() + ".out");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-javaagent:" + agent,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dstarling.seeds=" + (example.failure().isPresent() ? 50 : 10),
                        "-Dstarling.shrink-seconds=0",
                        "-Dstarling.reports=" + folder.resolve("reports"),
                        "-cp",
                        folder + File.pathSeparator + System.getProperty("java.class.path"),
                        OneTest.class.getName(),
                        example.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
            String printed = new String(Files.readAllBytes(output), UTF_8);
            assertThat(process.exitValue())
                    .as(printed)
                    .isEqualTo(example.failure().isPresent() ? 1 : 0);
            assertThat(printed).contains(example.failure().orElse("runs passed"));
        } finally {
            process.destroyForcibly();
        }
    }

    /** Runs the single test of a class, and exits with 1 if it fails. */
    static final class OneTest {
        private OneTest() {}

        public static void main(String[] arguments) {
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(arguments[0]))
                                    .build(),
                            listener);
            TestExecutionSummary summary = listener.getSummary();
            summary.getFailures().forEach(failure -> System.out.println(failure.getException()));
            System.exit(summary.getTestsStartedCount() != 1 ? 2 : (int) summary.getTotalFailureCount());
        }
    }
}
