package dev.starling.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.tools.ToolProvider;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** A copy of some source files, into which replacements put a bug. */
final class Variant {
    private final Map<Path, String> sources = new TreeMap<>();

    Variant(List<Path> files) throws IOException {
        for (Path file : files) {
            sources.put(file, Files.readString(file));
        }
    }

    Variant replace(Path file, String correct, String faulty) {
        String source = sources.getOrDefault(file, "");
        if (!source.contains(correct) || source.indexOf(correct) != source.lastIndexOf(correct)) {
            throw new IllegalStateException(file + " must contain \"" + correct + "\" once; update the table");
        }
        sources.put(file, source.replace(correct, faulty));
        return this;
    }

    /** Returns a copy in which a regular expression is replaced in all files. */
    Variant replaceAll(String regex, String replacement) throws IOException {
        Variant copy = new Variant(List.of());
        sources.forEach((file, source) -> copy.sources.put(file, source.replaceAll(regex, replacement)));
        return copy;
    }

    /** Compiles the copy into an empty folder, with this JVM's class path. */
    void compile(Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", folder.toString()));
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            Path copy = folder.resolve(source.getKey().getFileName());
            arguments.add(Files.writeString(copy, source.getValue()).toString());
        }
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("the copy of " + sources.keySet() + " does not compile; update the table");
        }
    }

    /** Runs one simulation test until it fails, without shrinking. */
    static Optional<Throwable> firstFailure(DiscoverySelector test, Map<String, String> settings) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(test)
                                .configurationParameter("starling.keep-going", "false")
                                .configurationParameter("starling.shrink-seconds", "0")
                                .configurationParameters(settings)
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        long tests = summary.getTestsSucceededCount() + summary.getTotalFailureCount();
        if (tests != 1) {
            throw new IllegalStateException(test + " must run exactly one test, but ran " + tests);
        }
        return summary.getFailures().stream().findFirst().map(TestExecutionSummary.Failure::getException);
    }
}
