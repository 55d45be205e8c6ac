package dev.starling.cli.compute;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * From which inputs results are, and on whose word they rest, so that after a restart those of a liar are found, and those of inputs that have changed. A line for
 * each of them: {@code settled ANSWER WORKER,WORKER INPUT UNIT}, {@code unsettled NOTE INPUT UNIT}, {@code reopened UNIT} or {@code caught WORKER}.
 */
final class Journal {
    /**
     * What is known of a result.
     *
     * @param input its digest
     */
    record Entry(String answer, List<String> workers, String input) {}

    /**
     * What a job has noted of a unit without a result.
     *
     * @param input its digest
     */
    record Note(String text, String input) {}

    private final LineLog log;
    private final Map<String, List<Note>> notes = new HashMap<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final Set<String> caught = new LinkedHashSet<>();

    Journal(Path file) throws IOException {
        log = new LineLog(file);
        log.lines().forEach(this::read);
    }

    private void read(String line) {
        String[] words = line.split(" ", 5);
        if (words.length == 5 && words[0].equals("settled")) {
            entries.put(words[4], new Entry(words[1], List.of(words[2].split(",")), words[3]));
            notes.remove(words[4]);
        } else if (words.length >= 4 && words[0].equals("unsettled")) {
            notes.computeIfAbsent(line.split(" ", 4)[3], unit -> new ArrayList<>())
                    .add(new Note(words[1], words[2]));
        } else if (line.startsWith("reopened ")) {
            entries.remove(line.substring("reopened ".length()));
        } else if (words.length == 2 && words[0].equals("caught")) {
            caught.add(words[1]);
        }
    }

    /** Those of earlier runs, by unit. */
    Map<String, Entry> entries() {
        return entries;
    }

    Set<String> caught() {
        return caught;
    }

    void settled(String unit, Entry entry) throws IOException {
        if (isOneLine(unit)) {
            log.add("settled " + entry.answer() + " " + String.join(",", entry.workers()) + " " + entry.input() + " "
                    + unit);
        }
    }

    /** Those of earlier runs, oldest first. */
    List<Note> notes(String unit) {
        return notes.getOrDefault(unit, List.of());
    }

    void unsettled(String unit, Note note) throws IOException {
        if (isOneLine(unit)) {
            log.add("unsettled " + note.text() + " " + note.input() + " " + unit);
        }
    }

    /** Names of files may have more than one line; such a unit is computed again. */
    private static boolean isOneLine(String unit) {
        return unit.indexOf('\n') < 0 && unit.indexOf('\r') < 0;
    }

    void reopened(String unit) throws IOException {
        log.add("reopened " + unit.replace('\n', ' ').replace('\r', ' '));
    }

    void caught(String worker) throws IOException {
        log.add("caught " + worker);
    }
}
