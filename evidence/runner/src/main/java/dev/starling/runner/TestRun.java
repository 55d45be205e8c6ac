package dev.starling.runner;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the selected tests in this JVM. */
public final class TestRun {
    private static final Duration DEADLINE = Duration.ofSeconds(Long.getLong(TestDeadline.PROPERTY, 600));

    private TestRun() {}

    /**
     * Takes a path list of folders with test classes, the package to search or an empty string, a {@link TestSelection}, a JUnit tag
     * expression or an empty string, and a file for the counts. The file is written last, so it is missing if a test has ended the JVM.
     */
    public static void main(String[] arguments) throws IOException {
        List<String> classes = new ArrayList<>();
        for (String folder : arguments[0].split(File.pathSeparator)) {
            classes.addAll(topLevelClasses(Path.of(folder), arguments[1]));
        }
        TestReport report = run(classes, new TestSelection(arguments[2]), arguments[3], System.out);
        Files.writeString(Path.of(arguments[4]), report.counts() + "\n");
        // A thread that a test has left behind must not keep the JVM running.
        System.exit(0);
    }

    static TestReport run(List<String> classes, TestSelection selection, String tags, PrintStream out) {
        List<ClassSelector> selectors = classes.stream()
                .filter(selection::mayInclude)
                .distinct()
                .sorted()
                .map(DiscoverySelectors::selectClass)
                .toList();
        List<TestSelection.Test> discovered = new ArrayList<>();
        PostDiscoveryFilter byTag = TagFilter.includeTags(tags.isEmpty() ? "any() | none()" : tags);
        PostDiscoveryFilter filter = descriptor -> {
            if (!(descriptor.getSource().orElse(null) instanceof MethodSource method)) {
                return FilterResult.includedIf(true);
            }
            TestSelection.Test test = new TestSelection.Test(method.getClassName(), method.getMethodName());
            discovered.add(test);
            return FilterResult.includedIf(
                    selection.includes(test) && byTag.apply(descriptor).included() && !isForAnotherSystem(method));
        };
        TestReport report = new TestReport(out);
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectors)
                                .filters(filter)
                                // As in the root POM, a timeout also ends a test that ignores interrupts.
                                .configurationParameter(
                                        "junit.jupiter.execution.timeout.thread.mode.default", "SEPARATE_THREAD")
                                // The detected extension checks the accounts of each simulated world.
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .build(),
                        report,
                        new TestDeadline(DEADLINE, text -> {
                            report.fail(text);
                            // No other means ends a thread that spins.
                            Runtime.getRuntime().halt(1);
                        }));
        selection.unmatched(discovered).forEach(pattern -> report.fail("No test matches " + pattern));
        return report;
    }

    static List<String> topLevelClasses(Path classes, String packageName) throws IOException {
        return SourceSet.filesBelow(classes.resolve(packageName.replace('.', '/'))).stream()
                .map(file -> classes.relativize(file).toString())
                .filter(name -> name.matches("[^$-]*\\.class"))
                .map(name -> name.substring(0, name.lastIndexOf('.'))
                        .replace(classes.getFileSystem().getSeparator(), "."))
                .toList();
    }

    /** A test for another system is left out, because a tier takes a skipped test for a failure. {@code -Dos.name} selects the system. */
    private static boolean isForAnotherSystem(MethodSource test) {
        return Stream.of(test.getJavaMethod(), test.getJavaClass()).anyMatch(element -> {
            EnabledOnOs only = element.getAnnotation(EnabledOnOs.class);
            DisabledOnOs except = element.getAnnotation(DisabledOnOs.class);
            return (only != null && Stream.of(only.value()).noneMatch(OS::isCurrentOs))
                    || (except != null && Stream.of(except.value()).anyMatch(OS::isCurrentOs));
        });
    }
}
