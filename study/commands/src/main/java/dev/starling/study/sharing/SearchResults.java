package dev.starling.study.sharing;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.filesharing.transfer.FileDownload;
import dev.starling.filesharing.transfer.FoundFile;
import dev.starling.internal.core.text.SizeText;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The search results, numbered for the user's {@code get} command. Thread-safe. */
final class SearchResults {
    /** The maximum number of results per search, and the size at which older results are cleared. */
    private static final int MAX = 10_000;

    private static final Duration TICK = Duration.ofMillis(50);

    private final ResultPrinter results;
    private final World world;
    /** The results by number. Numbering continues across searches. */
    private final Map<Integer, FoundFile> all = new TreeMap<>();

    private final Map<String, Integer> numbers = new HashMap<>();
    private final Set<Integer> answers = new HashSet<>();
    private int last;
    private Duration lastAt = Duration.ZERO;
    private boolean over;

    SearchResults(ResultPrinter results, World world) {
        this.results = results;
        this.world = world;
    }

    /** Adds a result and prints it, once per search. */
    void add(FoundFile found) {
        int number;
        synchronized (this) {
            if (answers.size() == MAX) {
                return;
            }
            number = numbers.computeIfAbsent(found.key(), unknown -> ++last);
            all.put(number, found);
            lastAt = world.elapsed();
            if (!answers.add(number)) {
                return;
            }
        }
        results.print(
                () -> new FoundEvent(
                        number,
                        found.name(),
                        found.bytes(),
                        found.owner(),
                        found.sha1().map(sha1 -> sha1.hex())),
                () -> number + "  " + TerminalText.inline(found.name()) + "  " + SizeText.of((double) found.bytes())
                        + "  "
                        + results.paint().faint(TerminalText.inline(found.owner())));
    }

    synchronized Optional<FoundFile> get(int number) {
        return Optional.ofNullable(all.get(number));
    }

    /** Returns all sources of the same file, this result's owner first. */
    synchronized List<FileDownload.Source> sources(FoundFile wanted) {
        List<FileDownload.Source> sources = new ArrayList<>();
        sources.add(wanted.source());
        all.values().stream()
                .filter(other -> !other.equals(wanted)
                        && wanted.sha1().isPresent()
                        && other.sha1().equals(wanted.sha1())
                        && other.bytes() == wanted.bytes())
                .forEach(other -> sources.add(other.source()));
        return sources;
    }

    /** Starts a new search. */
    synchronized void begin() {
        over = false;
        answers.clear();
        if (all.size() >= MAX) {
            all.clear();
            numbers.clear();
        }
        lastAt = world.elapsed();
    }

    /** Marks the search as complete. */
    synchronized void end() {
        over = true;
    }

    /**
     * Waits until no result has arrived for {@code quiet}, but at most for {@code most}. Returns whether there was any
     * result.
     */
    boolean awaitResults(Duration quiet, Duration most) {
        Duration until = world.elapsed().plus(most);
        while (world.elapsed().compareTo(until) < 0) {
            synchronized (this) {
                if (over || (!answers.isEmpty() && world.elapsed().minus(lastAt).compareTo(quiet) > 0)) {
                    break;
                }
            }
            world.sleep(TICK);
        }
        synchronized (this) {
            return !answers.isEmpty();
        }
    }

    record FoundEvent(int number, String name, long bytes, String owner, Optional<String> sha1) implements JsonEvent {}
}
