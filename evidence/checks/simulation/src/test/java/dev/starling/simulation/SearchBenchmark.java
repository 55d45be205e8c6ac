package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.simulation.BenchmarkApplication.Bug;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.discovery.DiscoverySelectors;

/** Counts the runs that the search needs to find known bugs. The script {@code evidence/bench/search} checks and passes its settings. */
public final class SearchBenchmark {
    private static final long START_DISTANCE = 1_000_003;
    /** The report of a failure that cannot be repeated has no time. */
    private static final Pattern FOUND = Pattern.compile("Seed (\\d+) failed at ");

    private final PrintStream console = System.out;
    private final Path work = Path.of(System.getProperty("search.work"));
    private final int starts = Integer.getInteger("search.starts");
    private final int runsMax = Integer.getInteger("search.runs");
    private final int correctSeeds = Integer.getInteger("search.correct");
    private final int costSeeds = Integer.getInteger("search.cost");
    private final long firstSeed = Long.getLong("search.first-seed");
    private final boolean replays = Boolean.getBoolean("search.replays");
    private int errors;

    private SearchBenchmark() {}

    /** Takes the names of applications or bugs, and runs in the repository's root. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        System.exit(new SearchBenchmark().run(List.of(arguments)));
    }

    private int run(List<String> selected) throws IOException, ClassNotFoundException {
        List<BenchmarkApplication> applications = BenchmarkApplication.readAll(Path.of(""));
        List<String> names = new ArrayList<>();
        for (BenchmarkApplication application : applications) {
            names.add(application.name());
            application.bugs().forEach(bug -> names.add(bug.name()));
        }
        for (String name : selected) {
            if (!names.contains(name)) {
                System.err.println(
                        "there is no application or bug \"" + name + "\"; use one of: " + String.join(", ", names));
                return 2;
            }
        }
        Path log = Files.createTempFile(Files.createDirectories(Path.of("target/search")), "reports-", ".log");
        console.println("The tests' summaries and reports go to " + log + ".");
        System.setOut(new PrintStream(Files.newOutputStream(log), true, UTF_8));
        for (BenchmarkApplication application : applications) {
            List<Bug> bugs = application.bugs().stream()
                    .filter(bug -> selected.isEmpty()
                            || selected.contains(application.name())
                            || selected.contains(bug.name()))
                    .toList();
            if (!bugs.isEmpty() && (correctSeeds > 0 || replays)) {
                load(application, application.correct(), test -> checkCorrect(application.name(), bugs, test));
            }
            if (!bugs.isEmpty() && costSeeds > 0) {
                compareCost(application);
            }
            for (Bug bug : bugs) {
                if (replays) {
                    load(application, bug.variant(), test -> replay(bug, test));
                } else if (starts > 0) {
                    load(application, bug.variant(), test -> measure(bug, test));
                }
            }
        }
        return errors == 0 ? 0 : 1;
    }

    /** Loads only the application again, so that Starling's code stays warm. */
    private void load(BenchmarkApplication application, Variant variant, Consumer<Class<?>> action)
            throws IOException, ClassNotFoundException {
        Path folder = Files.createTempDirectory(work, application.name());
        variant.compile(folder);
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            action.accept(loader.loadClass(application.testClass()));
        }
    }

    /** Runs the same seeds of the application on the methods of {@code World}, and on the JDK's threads, sleeps and queues. */
    private void compareCost(BenchmarkApplication application) throws IOException, ClassNotFoundException {
        Variant world = application.correct().replaceAll("simulateThreads = true", "simulateThreads = false");
        Variant threads = application
                .correct()
                .replaceAll("world\\.spawn\\((\"\\w+\"), ", "Thread.ofVirtual().name($1).start(")
                .replaceAll(
                        "(?:simulation\\.world\\(\\)|world)\\.sleep\\((.*)\\);",
                        "java.util.concurrent.locks.LockSupport.parkNanos($1.toNanos());")
                .replaceAll("world\\.newQueue\\(", "new java.util.concurrent.ArrayBlockingQueue<>(");
        // The first rounds also pay for the compilation of Starling's code.
        for (String state : List.of("round 1", "round 2", "round 3")) {
            load(application, world, test -> measureCost(application.name() + " on World, " + state, test));
            load(application, threads, test -> measureCost(application.name() + " on threads, " + state, test));
        }
    }

    private void measureCost(String label, Class<?> test) {
        Duration before = cpuTime();
        campaign(test, firstSeed, costSeeds)
                .ifPresentOrElse(
                        line -> error(label, line),
                        () -> print(
                                label, cpuTime().minus(before).toMillis() / costSeeds + " ms of CPU time per seed"));
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    private void checkCorrect(String application, List<Bug> bugs, Class<?> test) {
        if (correctSeeds > 0) {
            expectPass(application + ", correct, " + correctSeeds + " seeds", campaign(test, firstSeed, correctSeeds));
        }
        for (Bug bug : bugs) {
            if (replays && !bug.replay().isEmpty()) {
                expectPass(
                        application + ", correct, replay of " + bug.name(),
                        execute(test, Map.of("starling.replay", bug.replay())));
            }
        }
    }

    private void expectPass(String label, Optional<String> failure) {
        failure.ifPresentOrElse(line -> error(label, line), () -> print(label, "passed"));
    }

    private void replay(Bug bug, Class<?> test) {
        if (bug.replay().isEmpty()) {
            print(bug.name(), "the table has no replay code");
            return;
        }
        String line = execute(test, Map.of("starling.replay", bug.replay()))
                .orElse("the replay code does not expose the bug; update the table");
        if (FOUND.matcher(line).lookingAt()) {
            print(bug.name(), line);
        } else {
            error(bug.name(), line);
        }
    }

    private void measure(Bug bug, Class<?> test) {
        List<Long> found = new ArrayList<>();
        for (int start = 0; start < starts; start++) {
            long seed = firstSeed + start * START_DISTANCE;
            String label = bug.name() + " from seed " + seed;
            Optional<String> failure = campaign(test, seed, runsMax);
            if (failure.isEmpty()) {
                print(label, "not found within " + runsMax + " runs");
                continue;
            }
            OptionalLong runs = runsUntil(failure.get(), seed, runsMax);
            if (runs.isPresent()) {
                found.add(runs.getAsLong());
                print(label, "run " + runs.getAsLong() + ": " + failure.get());
            } else {
                error(label, "this is no repeatable failure of one of the campaign's seeds: " + failure.get());
            }
        }
        print(
                "RESULT " + bug.name(),
                "found from " + found.size() + " of " + starts + " starts, median " + median(found, starts, runsMax));
    }

    static OptionalLong runsUntil(String failure, long firstSeed, int runsMax) {
        Matcher seed = FOUND.matcher(failure);
        long runs = seed.lookingAt() ? Long.parseLong(seed.group(1)) - firstSeed + 1 : 0;
        return runs >= 1 && runs <= runsMax ? OptionalLong.of(runs) : OptionalLong.empty();
    }

    /** Returns the median of all starts. It is only a lower bound if it depends on a start that missed the bug. */
    static String median(List<Long> found, int starts, int runsMax) {
        List<Long> runs = new ArrayList<>(found.stream().sorted().toList());
        while (runs.size() < starts) {
            runs.add((long) runsMax);
        }
        long sum = runs.get((starts - 1) / 2) + runs.get(starts / 2);
        return (found.size() > starts / 2 ? "" : "above ")
                + BigDecimal.valueOf(sum).divide(BigDecimal.TWO);
    }

    private static Optional<String> campaign(Class<?> test, long seed, int runs) {
        return execute(
                test, Map.of("starling.first-seed", Long.toString(seed), "starling.seeds", Integer.toString(runs)));
    }

    /** Logs the whole failure, and returns its first line. */
    private static Optional<String> execute(Class<?> test, Map<String, String> settings) {
        Optional<Throwable> failure = Variant.firstFailure(DiscoverySelectors.selectClass(test), settings);
        failure.ifPresent(thrown -> thrown.printStackTrace(System.out));
        return failure.map(thrown ->
                String.valueOf(thrown.getMessage()).lines().findFirst().orElse(""));
    }

    private void error(String label, String text) {
        errors++;
        print("ERROR " + label, text);
    }

    private void print(String label, String text) {
        console.println(label + ": " + text);
        System.out.println(label + ": " + text);
    }
}
