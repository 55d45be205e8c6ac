package dev.starling.junit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Counts the runs that reached each fault and each condition. It is not thread-safe. */
final class Coverage {
    private final SortedMap<String, Long> effects = new TreeMap<>();
    private final SortedMap<String, Long> conditions = new TreeMap<>();
    private final SortedMap<String, Long> combinations = new TreeMap<>();
    final SortedSet<String> unexecutedSites;
    long runs;
    long failed;
    long skipped;

    Coverage(Set<FaultKind> kinds, Set<String> sites) {
        unexecutedSites = new TreeSet<>(sites);
        kinds.forEach(kind -> effects.put(kind.code(), 0L));
    }

    void add(RunResult result) {
        runs++;
        failed += result.failure().isPresent() ? 1 : 0;
        skipped += result.skipped() ? 1 : 0;
        result.reached().effects().forEach(effect -> effects.merge(effect, 1L, Long::sum));
        count(result.reached().combinations(), combinations);
        count(result.reached().conditions(), conditions);
        unexecutedSites.removeAll(result.reached().sites());
    }

    private static void count(Map<String, Boolean> run, Map<String, Long> totals) {
        run.forEach((name, reached) -> totals.merge(name, reached ? 1L : 0L, Long::sum));
    }

    List<FaultKind> withoutEffect(Set<FaultKind> kinds) {
        return kinds.stream()
                .filter(kind -> effects.getOrDefault(kind.code(), 0L) == 0)
                .toList();
    }

    List<String> unreachedConditions() {
        return conditions.entrySet().stream()
                .filter(entry -> entry.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    String counts() {
        return (runs - failed - skipped) + " of " + runs + " runs passed"
                + (skipped == 0 ? "" : ", " + skipped + " skipped by an assumption");
    }

    /** Describes what the runs have reached. A single fault makes no combinations. */
    String details(boolean withCombinations) {
        return line("Runs in which a fault had an effect", effects, true)
                + line("Faults that never had an effect", effects, false)
                + (withCombinations
                        ? line("Runs that reached a combination", combinations, true)
                                + line("Combinations that no run reached", combinations, false)
                        : "")
                + line("Runs that reached a condition", conditions, true)
                + line("Conditions that were NEVER reached", conditions, false);
    }

    private static String line(String title, Map<String, Long> counts, boolean reached) {
        String list = counts.entrySet().stream()
                .filter(entry -> (entry.getValue() > 0) == reached)
                .map(entry -> entry.getKey() + (reached ? " (" + entry.getValue() + ")" : ""))
                .collect(Collectors.joining(", "));
        return list.isEmpty() ? "" : "\n  " + title + ": " + list;
    }
}
