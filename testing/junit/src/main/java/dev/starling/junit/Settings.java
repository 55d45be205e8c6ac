package dev.starling.junit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of one test: those of its annotation, overridden by the properties that {@link SimulationTest} lists. */
final class Settings {
    static final long UNLIMITED = Long.MAX_VALUE;
    private static final int DEFAULT_SEEDS = 100;
    private static final Pattern SHARD = Pattern.compile("([1-9]\\d{0,5})/(\\d{1,6})");

    final long seeds;
    final long seconds;
    final long firstSeed;
    final int shard;
    final int shards;
    final int threads;
    final long shrinkSeconds;
    final boolean keepGoing;
    final boolean captureLogs;
    final boolean requireSometimes;
    final boolean simulateThreads;
    final boolean failOnEscapes;
    final boolean needsAgent;
    final boolean everyStep;
    final long stepRuns;
    final long extraSeeds;

    /** The kinds that must have an effect in some run. */
    final Set<FaultKind> requiredKinds = EnumSet.noneOf(FaultKind.class);

    final Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
    final List<RunSpec> regressions;
    final Optional<RunSpec> replay;
    final boolean gradle;
    final Path reports;
    private final Function<String, Optional<String>> properties;
    private final Set<String> names = new TreeSet<>();

    Settings(SimulationTest annotation, Function<String, Optional<String>> properties) {
        this.properties = properties;
        if (annotation.seeds() < 0 || annotation.seconds() < 0) {
            throw new IllegalArgumentException("seeds and seconds must not be negative in " + annotation);
        }
        if (properties.apply("starling.seed").isPresent()) {
            throw new IllegalArgumentException(
                    "there is no setting starling.seed; use starling.replay for one seed, or starling.seeds for their number");
        }
        boolean overridden = get("seeds").isPresent() || get("seconds").isPresent();
        seconds = number("seconds", 1, overridden || annotation.seconds() == 0 ? UNLIMITED : annotation.seconds());
        long defaultSeeds = seconds == UNLIMITED ? DEFAULT_SEEDS : UNLIMITED;
        long randomSeeds =
                number("seeds", 1, overridden || annotation.seeds() == 0 ? defaultSeeds : annotation.seeds());
        long stepSeeds = number("step-seeds", 1, Math.max(1, annotation.seeds()));
        everyStep = annotation.everyStep();
        seeds = everyStep ? stepSeeds : randomSeeds;
        stepRuns = number("step-runs", 1, UNLIMITED);
        extraSeeds = number("extra-seeds", 0, 0);
        firstSeed = get("first-seed").equals(Optional.of("random"))
                ? new SplittableRandom().nextLong(1L << 40)
                : number("first-seed", 0, 1);
        threads = (int) Math.min(number("threads", 1, Runtime.getRuntime().availableProcessors()), 1024);
        shrinkSeconds = number("shrink-seconds", 0, 60);
        Matcher share = SHARD.matcher(get("shard").orElse("1/1"));
        if (!share.matches() || Integer.parseInt(share.group(1)) > Integer.parseInt(share.group(2))) {
            throw invalid("shard", "this machine's number, counted from 1, and the number of machines, such as 2/4");
        }
        shard = Integer.parseInt(share.group(1));
        shards = Integer.parseInt(share.group(2));
        keepGoing = flag("keep-going", false);
        captureLogs = flag("capture-logs", true);
        requireSometimes = flag("require-sometimes", annotation.requireSometimes());
        simulateThreads = flag("simulate-threads", annotation.simulateThreads());
        needsAgent = simulateThreads || get("escapes").equals(Optional.of("fail"));
        failOnEscapes = switch (get("escapes").orElse("fail")) {
            case "fail" -> true;
            case "warn" -> false;
            default -> throw invalid("escapes", "warn or fail");
        };
        chooseKinds(annotation);
        regressions = Arrays.stream(annotation.regressions())
                .map(RunSpec::parseRegression)
                .toList();
        replay = get("replay").map(RunSpec::parse);
        gradle = properties.apply("org.gradle.test.worker").isPresent();
        reports = Path.of(get("reports").orElse(gradle ? "build/starling" : "target/starling"))
                .toAbsolutePath();
    }

    private void chooseKinds(SimulationTest annotation) {
        if (!simulateThreads && List.of(annotation.faults()).contains(FaultKind.TASK_SWITCH)) {
            throw new IllegalArgumentException("the fault TASK_SWITCH needs simulateThreads; do not turn that off");
        }
        if (annotation.faults().length > 0) {
            kinds.retainAll(List.of(annotation.faults()));
        }
        kinds.removeAll(List.of(annotation.excludedFaults()));
        kinds.removeIf(kind -> kind == FaultKind.TASK_SWITCH && !simulateThreads);
        for (FaultKind kind : annotation.faults()) {
            if (kind.needsEveryStep() && !everyStep) {
                throw new IllegalArgumentException(
                        "the fault " + kind + " needs everyStep; set that in the annotation");
            } else if (everyStep && !StepList.KINDS.contains(kind)) {
                throw new IllegalArgumentException(
                        "no single step has the fault " + kind + "; with everyStep, choose among " + StepList.KINDS);
            }
        }
        kinds.removeIf(kind -> everyStep ? !StepList.KINDS.contains(kind) : kind.needsEveryStep());
        boolean hadKinds = !kinds.isEmpty();
        get("faults")
                .ifPresent(codes -> kinds.retainAll(Arrays.stream(codes.split(",", -1))
                        .map(code -> FaultKind.parse(
                                code.strip().toLowerCase(Locale.ROOT).replace('_', '-'), "starling.faults=" + codes))
                        .toList()));
        if (flag("require-faults", true) && annotation.faults().length > 0) {
            if (hadKinds && kinds.isEmpty()) {
                throw new IllegalArgumentException("starling.faults leaves none of the faults "
                        + List.of(annotation.faults())
                        + " that the test names; add one of them, or set starling.require-faults to false");
            }
            requiredKinds.addAll(kinds);
        }
    }

    /** Returns what the user should know before the first run, which may be all that a killed campaign prints. */
    List<String> notices() {
        List<String> notices = new ArrayList<>();
        notices.addAll(Misspellings.find(
                System.getProperties().stringPropertyNames(),
                names.stream().map(name -> "starling." + name).toList()));
        notices.addAll(Misspellings.find(
                System.getenv().keySet(), names.stream().map(Settings::variable).toList()));
        if (replay.isEmpty() && get("first-seed").equals(Optional.of("random"))) {
            notices.add("the first seed is " + firstSeed);
        }
        return notices;
    }

    /** Returns the environment variable for a setting. */
    static String variable(String name) {
        return "STARLING_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private Optional<String> get(String name) {
        names.add(name);
        return properties
                .apply("starling." + name)
                .or(() -> Optional.ofNullable(System.getenv(variable(name))))
                .map(String::strip)
                .filter(value -> !value.isEmpty());
    }

    private boolean flag(String name, boolean otherwise) {
        return switch (get(name).orElse(String.valueOf(otherwise))) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(name, "true or false");
        };
    }

    private long number(String name, long min, long otherwise) {
        Optional<String> text = get(name);
        if (text.isPresent() && (!text.get().matches("\\d{1,17}") || Long.parseLong(text.get()) < min)) {
            throw invalid(name, "a whole number of at least " + min + ", with at most 17 digits");
        }
        return text.map(Long::parseLong).orElse(otherwise);
    }

    private IllegalArgumentException invalid(String name, String expected) {
        return new IllegalArgumentException(
                "starling." + name + " cannot be \"" + get(name).orElse("") + "\"; set it to " + expected);
    }
}
