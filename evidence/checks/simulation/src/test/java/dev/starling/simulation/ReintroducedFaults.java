package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Shows that the tests can fail. It puts each fault of {@code reintroduced-faults.tsv} back into a copy of its class, and prints the first
 * seed with which a test finds it. Run it with {@code evidence/checks/simulation/run 1000 ReintroducedFaults}.
 */
class ReintroducedFaults {
    private static final Path ROOT = Path.of("../../..");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "reintroduced-faults.tsv", delimiter = '\t', quoteCharacter = '`', numLinesToSkip = 1)
    void a_test_finds(
            String fault, String commit, String test, String file, String fixed, String faulty, @TempDir Path folder)
            throws IOException, ClassNotFoundException {
        assumeTrue(
                Pattern.compile(System.getProperty("fault", "")).matcher(fault).find());
        String source = Files.readString(ROOT.resolve(file));
        assertThat(source)
                .withFailMessage("%s must contain \"%s\" once; update the table", file, fixed)
                .containsOnlyOnce(fixed);
        Path copy = Files.writeString(folder.resolve(Path.of(file).getFileName()), source.replace(fixed, faulty));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                CLASS_PATH,
                                "-d",
                                folder.toString(),
                                copy.toString()))
                .isZero();

        String report = firstFailure(test, folder);
        System.out.println("RESULT " + fault + " (fixed in " + commit + "): "
                + report.lines().findFirst().orElse("not found"));
        assertThat(report).startsWith("Seed ");
    }

    /** Runs the one method that {@code CLASS#PREFIX} selects. */
    private static String firstFailure(String test, Path faultyClasses) throws IOException, ClassNotFoundException {
        List<URL> urls = new ArrayList<>(List.of(faultyClasses.toUri().toURL()));
        for (String entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), new WithoutStarling())) {
            String[] parts = test.split("#", 2);
            Class<?> type = loader.loadClass(ReintroducedFaults.class.getPackageName() + "." + parts[0]);
            Method method = Arrays.stream(type.getDeclaredMethods())
                    .filter(one -> one.getName().startsWith(parts[1]))
                    .findFirst()
                    .orElseThrow();
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectMethod(type, method))
                                    .configurationParameter("starling.keep-going", "false")
                                    .configurationParameter("starling.shrink-seconds", "0")
                                    .build(),
                            listener);
            return listener.getSummary().getFailures().stream()
                    .map(failure -> failure.getException().getMessage())
                    .collect(Collectors.joining());
        }
    }

    /** Shares JUnit and the libraries, so that its child loads only Starling again. */
    private static final class WithoutStarling extends ClassLoader {
        WithoutStarling() {
            super(ReintroducedFaults.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("dev.starling.")) {
                throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
        }
    }
}
