package dev.starling.internal.junit.scope;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** The locations at which a run or a test has escaped from the simulation. This class is thread-safe. */
public final class Escapes {
    private static final int LOCATIONS_MAX = 1000;
    private static final int SHOWN_MAX = 20;
    private static final AtomicBoolean NOTICE_GIVEN = new AtomicBoolean();
    private static volatile boolean detectable;

    /** One call can escape in several ways, as when a timer starts its thread. The first is the one that the caller asked for. */
    private final Map<String, Escape> byLocation = new LinkedHashMap<>();

    /** Called by the agent when it has been installed. */
    public static void markDetectable() {
        detectable = true;
    }

    public static boolean areDetectable() {
        return detectable;
    }

    /** Returns the notice that the agent is missing, at most once in a JVM. */
    public static Optional<String> takeNotice() {
        return detectable || NOTICE_GIVEN.getAndSet(true)
                ? Optional.empty()
                : Optional.of(
                        "Starling's agent is not loaded, so simulation tests cannot see the system clock, Thread.sleep,"
                                + " unseeded randomness, JDK timers, threads or real files. " + howToLoadAgent());
    }

    public static String howToLoadAgent() {
        return "Pass the jar of starling-junit to the test JVM with -javaagent;"
                + " docs/reference/simulation-agent.md has the line for Maven and for Gradle.";
    }

    /** Returns whether the location is new. */
    synchronized boolean add(Escape escape, String location) {
        return byLocation.size() < LOCATIONS_MAX && byLocation.putIfAbsent(location, escape) == null;
    }

    public void addAll(Escapes other) {
        other.copy().forEach((location, escape) -> add(escape, location));
    }

    private synchronized Map<String, Escape> copy() {
        return new LinkedHashMap<>(byLocation);
    }

    /** Returns a paragraph for people, or empty if nothing has escaped. */
    public synchronized Optional<String> describe() {
        if (byLocation.isEmpty()) {
            return Optional.empty();
        }
        String shown = byLocation.entrySet().stream()
                .sorted(Map.Entry.<String, Escape>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .limit(SHOWN_MAX)
                .map(entry -> "\n  " + entry.getValue().at(entry.getKey()) + "; " + entry.getValue().remedy)
                .collect(Collectors.joining());
        int omitted = byLocation.size() - SHOWN_MAX;
        return Optional.of("These calls are NOT SIMULATED, so virtual time and faults do not affect them:" + shown
                + (omitted > 0 ? "\n  and " + omitted + " more" : ""));
    }
}
