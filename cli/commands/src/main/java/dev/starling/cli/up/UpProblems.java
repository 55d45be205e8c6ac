package dev.starling.cli.up;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The current problems of {@code up}. Each is logged when it begins, and shown by {@code status} until it ends. Thread-safe. */
final class UpProblems {
    /** The step that finds a problem, and later its end. */
    enum Source {
        INSTALLATION,
        CLONES,
        RELOAD,
        SETTINGS,
        PARTS
    }

    private final Map<Source, List<String>> current = new EnumMap<>(Source.class);
    private final Consumer<String> log;

    UpProblems(Consumer<String> log) {
        this.log = log;
    }

    synchronized void set(Source source, List<String> sentences) {
        List<String> before = all();
        sentences.stream().filter(sentence -> !before.contains(sentence)).forEach(log);
        current.put(source, List.copyOf(sentences));
    }

    synchronized boolean has(Source source) {
        return !current.getOrDefault(source, List.of()).isEmpty();
    }

    synchronized List<String> all() {
        return current.values().stream().flatMap(List::stream).toList();
    }
}
