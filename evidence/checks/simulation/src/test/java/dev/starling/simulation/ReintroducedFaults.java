package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;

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
        Path source = ROOT.resolve(file);
        new Variant(List.of(source)).replace(source, fixed, faulty).compile(folder);

        String report = firstFailure(test, folder);
        System.out.println("RESULT " + fault + (commit.equals("none") ? " (planted): " : " (fixed in " + commit + "): ")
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
            return Variant.firstFailure(DiscoverySelectors.selectMethod(type, method), Map.of())
                    .map(Throwable::getMessage)
                    .orElse("");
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
