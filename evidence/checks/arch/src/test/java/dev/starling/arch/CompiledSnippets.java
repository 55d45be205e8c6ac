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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Snippets that were compiled for Java 21 against today's classes, and the tests that run them. */
final class CompiledSnippets {
    private final List<Snippet> snippets;
    private final Path folder;

    /** Compiles the snippets into the folder, or fails with the compiler's messages. */
    CompiledSnippets(List<Snippet> snippets, Path folder) {
        this.snippets = snippets;
        this.folder = folder;
        List<JavaFileObject> sources = snippets.stream()
                .map(snippet -> SourceScan.source(snippet.name() + ".java", snippet.source()))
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

    /** Returns a test for each selected snippet that runs. */
    Stream<DynamicTest> tests(Predicate<Snippet> selected) {
        return snippets.stream()
                .filter(selected.and(Snippet::runs))
                .map(snippet -> dynamicTest(snippet.page() + ": " + snippet.name(), () -> run(snippet)));
    }

    private void run(Snippet snippet) throws IOException, ReflectiveOperationException, InterruptedException {
        if (snippet.source().contains("@SimulationTest")) {
            simulate(snippet);
            return;
        }
        PrintStream original = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        URL[] classes = {folder.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, CompiledSnippets.class.getClassLoader())) {
            System.setOut(new PrintStream(printed, true, UTF_8));
            invoke(loader.loadClass(snippet.name()));
        } finally {
            System.setOut(original);
        }
        snippet.output()
                .ifPresent(expected -> assertThat(printed.toString(UTF_8)).isEqualToNormalizingNewlines(expected));
    }

    /** Calls the class's test methods, or else its main method. */
    private void invoke(Class<?> type) throws ReflectiveOperationException {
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

    /** The agent changes the JDK's classes, so these snippets get a JVM of their own. */
    private void simulate(Snippet snippet) throws IOException, InterruptedException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", "dev.starling.internal.junit.agent.Agent");
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path agent = folder.resolve(snippet.name() + "-agent.jar");
        new JarOutputStream(Files.newOutputStream(agent), manifest).close();
        Path output = folder.resolve(snippet.name() + ".out");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-javaagent:" + agent,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dstarling.seeds=" + (snippet.failure().isPresent() ? 50 : 10),
                        "-Dstarling.shrink-seconds=0",
                        "-Dstarling.step-runs=30",
                        "-Dstarling.reports=" + folder.resolve("reports"),
                        "-cp",
                        folder + File.pathSeparator + System.getProperty("java.class.path"),
                        OneTest.class.getName(),
                        snippet.name())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).isTrue();
            String printed = new String(Files.readAllBytes(output), UTF_8);
            assertThat(process.exitValue())
                    .as(printed)
                    .isEqualTo(snippet.failure().isPresent() ? 1 : 0);
            assertThat(printed).contains(snippet.failure().orElse("runs passed"));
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
