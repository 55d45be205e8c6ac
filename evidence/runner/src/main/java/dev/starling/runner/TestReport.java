package dev.starling.runner;

import com.sun.management.OperatingSystemMXBean;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Counts tests, and prints a line for each class, and for each test that failed, was skipped or took long. */
final class TestReport implements TestExecutionListener {
    private static final double LONG_TEST_SECONDS = 1;
    private static final boolean CHECKS_TAGS = Boolean.getBoolean("starling.test.check-tags");
    private static final boolean HAS_ALL_SEEDS = "full".equals(System.getProperty("starling.test.tier"));
    private static final Pattern FRAMEWORK_FRAME =
            Pattern.compile("\\s+at (org\\.junit\\.|dev\\.starling\\.runner\\.TestRun\\.).*");

    private record Start(long timeNs, long cpuNs, int passed, int failed) {}

    private final PrintStream out;
    private final Map<TestIdentifier, Start> starts = new HashMap<>();
    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private int passed;
    private int failed;
    private int skipped;

    TestReport(PrintStream out) {
        this.out = out;
    }

    /** Returns the numbers of passed, failed and skipped tests, separated by spaces. */
    synchronized String counts() {
        return passed + " " + failed + " " + skipped;
    }

    synchronized void fail(String name) {
        failed++;
        out.println("FAIL  " + name);
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        starts.put(test, new Start(System.nanoTime(), cpuNs(), passed, failed));
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        skipped++;
        out.println("skip  " + name(test) + ": " + reason);
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
            case ABORTED ->
                executionSkipped(
                        test, result.getThrowable().map(Throwable::getMessage).orElse("it was aborted"));
            case FAILED -> {
                fail(name(test));
                result.getThrowable().ifPresent(this::printTrace);
            }
        }
        Start start = starts.remove(test);
        if (start == null || start.failed() != failed) {
            return;
        }
        double seconds = (System.nanoTime() - start.timeNs()) / 1e9;
        Object source = test.getSource().orElse(null);
        if (CHECKS_TAGS && source instanceof MethodSource && !isInvocation(test)) {
            Set<String> tags = test.getTags().stream().map(TestTag::getName).collect(Collectors.toSet());
            TagRule.correction(tags, seconds, (cpuNs() - start.cpuNs()) / 1e9)
                    // The other tags describe a test with the few seeds of its own tier.
                    .filter(tag -> !HAS_ALL_SEEDS || tags.contains("slow"))
                    .ifPresent(tag -> fail(name(test) + " needs the tag " + tag + " (" + cost(start, seconds) + ")"));
        }
        if (source instanceof ClassSource) {
            out.printf(
                    Locale.ROOT,
                    "pass  %s: %d tests (%s)%n",
                    name(test),
                    passed - start.passed(),
                    cost(start, seconds));
        } else if (source instanceof MethodSource && !isInvocation(test) && seconds >= LONG_TEST_SECONDS) {
            out.printf(Locale.ROOT, "      %s (%s)%n", name(test), cost(start, seconds));
        }
    }

    private String cost(Start start, double seconds) {
        return String.format(Locale.ROOT, "%.1f s, CPU %.1f s", seconds, (cpuNs() - start.cpuNs()) / 1e9);
    }

    private long cpuNs() {
        return system.getProcessCpuTime();
    }

    private void printTrace(Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        trace.toString()
                .lines()
                .filter(line -> !FRAMEWORK_FRAME.matcher(line).matches())
                .forEach(line -> out.println("        " + line));
    }

    /** JUnit numbers the invocations of parameterized, repeated and dynamic tests. */
    private static boolean isInvocation(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getValue().startsWith("#");
    }

    static String name(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof MethodSource method) {
            String type = method.getClassName().substring(method.getClassName().lastIndexOf('.') + 1);
            return type + "#" + method.getMethodName() + (isInvocation(test) ? " " + test.getDisplayName() : "");
        }
        return test.getDisplayName();
    }
}
