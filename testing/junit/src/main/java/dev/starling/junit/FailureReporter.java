package dev.starling.junit;

import dev.starling.inspector.Inspector;
import dev.starling.internal.host.platform.CommandShell;
import dev.starling.internal.host.platform.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a failed run into the test's error: it confirms and shrinks the run, writes its page, and describes how to replay it. */
final class FailureReporter {
    private final Class<?> testClass;
    private final String method;
    private final Settings settings;
    private final Runner runner;
    private final Consumer<String> output;

    FailureReporter(Class<?> testClass, String method, Settings settings, Runner runner, Consumer<String> output) {
        this.testClass = testClass;
        this.method = method;
        this.settings = settings;
        this.runner = runner;
        this.output = output;
    }

    AssertionError report(RunResult found) {
        RunResult failed = confirm(found);
        String note = "";
        // The step is the explanation of an enumerated fault, so shrinking must not move the fault away from it.
        if (isRepeatable(failed) && !failed.faults().isEmpty() && !settings.everyStep) {
            output.accept("shrinking the schedule of seed " + failed.seed());
            long beganNs = System.nanoTime();
            Shrinker shrinker = new Shrinker(
                    failed,
                    runner::run,
                    () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs) >= settings.shrinkSeconds);
            failed = shrinker.shrink();
            note = ", shrunk from " + found.faults().size()
                    + (shrinker.isComplete() ? "" : " until starling.shrink-seconds had passed");
        }
        String text = describe(failed, note);
        StringBuilder page = new StringBuilder();
        runner.inspect(failed.spec(), (result, inspector) -> {
            inspector.failure(text);
            page.append(write(inspector, result));
        });
        return error(failed, text + "\n" + page);
    }

    /** Runs exactly once, so that a breakpoint is reached only in the run of interest. */
    Optional<AssertionError> replay(RunSpec spec) {
        StringBuilder page = new StringBuilder();
        RunResult replayed = runner.inspect(spec, (result, inspector) -> {
            result.failure().ifPresent(failure -> inspector.failure(describe(result, "")));
            page.append(write(inspector, result));
        });
        page.append(remark(spec, replayed));
        if (replayed.failure().isEmpty()) {
            if (replayed.reached().combinations().containsKey(Combinations.MISSED_STEP)) {
                page.append("\nWARNING: the replay code has " + Combinations.MISSED_STEP + ".");
            }
            output.accept("the replay of " + replayed.spec()
                    + (replayed.skipped() ? " was skipped by an assumption. " : " passed. ") + page);
        }
        return replayed.failure().map(failure -> error(replayed, describe(replayed, "") + "\n" + page));
    }

    /** Says whether a replay was the run that its user has in mind. */
    private static String remark(RunSpec spec, RunResult replayed) {
        if (spec.trace().isEmpty()) {
            return "";
        }
        return spec.trace().equals(replayed.trace())
                ? "\nThe replay had the same events as the original run, up to that run's failure."
                : "\nThe replay has DIVERGED from the original run. That is expected if you have changed the application, the test, Starling or the faults."
                        + " Otherwise the test depends on something that differs between JVMs, such as the order of Set.of and Map.of, a hash table with enum keys, or the time zone.";
    }

    private RunResult confirm(RunResult found) {
        if (!isRepeatable(found)) {
            return found;
        }
        RunResult again = runner.runTwice(found.spec());
        return !isRepeatable(again) || again.signature().equals(found.signature())
                ? again
                : found.nondeterministic("The failure did not recur when its seed was repeated.");
    }

    private static boolean isRepeatable(RunResult result) {
        return result.failure().map(Failure::repeatable).orElse(true);
    }

    private String describe(RunResult result, String note) {
        Failure failure = result.failure().orElseThrow();
        List<String> lines = new ArrayList<>();
        lines.add("Seed " + result.seed() + " failed"
                + (failure.repeatable() ? " at " + Fault.seconds(failure.timeMs()) : "") + ": " + failure.text());
        if (!result.nodes().isEmpty()) {
            lines.add("Nodes: " + result.nodes());
        }
        if (failure.repeatable()) {
            lines.add(
                    result.faults().isEmpty() ? "It fails without any fault from a schedule." : "Faults" + note + ":");
            result.faults().stream()
                    .sorted(Comparator.comparingLong(Fault::startMs))
                    .forEach(fault -> lines.add(LogExcerpt.timed(
                            result.faultsBeganMs() + fault.startMs(),
                            fault.describe(failure.places().getOrDefault(fault, "")))));
        }
        lines.add(
                (failure.repeatable()
                                || settings.everyStep
                                || settings.replay.isPresent()
                                || settings.regressions.stream().anyMatch(code -> code.seed() == result.seed())
                        ? "Replay: " + command("replay=" + replayCode(result))
                        : "Repeat: " + command("first-seed=" + result.seed(), "seeds=1")));
        return String.join("\n", lines);
    }

    /** A trace belongs to the form of the code that has run, because the search also wakes up at times at which it injects nothing. */
    private RunSpec replayCode(RunResult result) {
        return settings.replay
                .filter(spec -> spec.faults() == null)
                .orElse(result.spec())
                .withTrace(isRepeatable(result) ? result.trace() : "");
    }

    /** Returns the command that runs this test with the given settings, and its other form if the platform's shells differ. */
    private String command(String... assignments) {
        List<CommandShell> shells = Platform.current().shells();
        String usual = command(shells.getFirst(), assignments);
        String other = command(shells.getLast(), assignments);
        return usual.equals(other) ? usual : usual + "\nIn " + shells.getLast() + ": " + other;
    }

    private String command(CommandShell shell, String[] assignments) {
        if (settings.gradle) {
            // Gradle passes only the environment on to tests.
            return shell.line(
                    Stream.of(assignments)
                            .map(one -> one.split("=", 2))
                            .collect(Collectors.toMap(parts -> Settings.variable(parts[0]), parts -> parts[1])),
                    List.of(shell.local("gradlew"), "test", "--rerun", "--tests", testClass.getName() + "." + method));
        }
        String name = testClass.getName().substring(testClass.getName().lastIndexOf('.') + 1);
        List<String> options = new ArrayList<>();
        if (Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .skip(1)
                .anyMatch(folder -> Files.exists(folder.resolve("pom.xml")))) {
            options.add("-Dsurefire.failIfNoSpecifiedTests=false");
        }
        Stream.of(assignments).forEach(assignment -> options.add("-Dstarling." + assignment));
        return "mvn test -Dtest=" + shell.quote(name + "#" + method) + " " + shell.line(Map.of(), options);
    }

    private String write(Inspector inspector, RunResult result) {
        String name = (testClass.getName() + "." + method).replaceAll("[^\\w.]", "-");
        Path file = settings.reports.resolve(name.substring(0, Math.min(name.length(), 200)) + "-" + result.seed()
                + (settings.everyStep
                        ? "-" + Integer.toHexString(result.faults().toString().hashCode())
                        : "")
                + (result.failure().isEmpty() && settings.replay.isPresent() ? "-passed" : "") + ".html");
        inspector.title(testClass.getSimpleName() + "." + method + ", seed " + result.seed());
        try {
            Files.createDirectories(settings.reports);
            inspector.write(file);
            return "Page: " + file.toUri();
        } catch (IOException | RuntimeException e) {
            return "The page could not be written (" + e + "); set starling.reports to a writable folder.";
        }
    }

    private static AssertionError error(RunResult result, String text) {
        String log = result.lastLines().isEmpty() || !isRepeatable(result)
                ? ""
                : "\nThe log ends with:\n" + String.join("\n", result.lastLines());
        AssertionError error =
                new AssertionError(text + log, result.failure().orElseThrow().cause());
        error.setStackTrace(new StackTraceElement[0]);
        return error;
    }
}
