package dev.starling.internal.programs.local;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records the input and the workers of each result, so that a resumed job can discard the results of cheating workers
 * and of changed inputs. Each line is {@code settled ANSWER WORKER,WORKER INPUT UNIT},
 * {@code unsettled NOTE INPUT UNIT}, {@code reopened UNIT}, {@code caught WORKER} or {@code writing:URL-ENCODED-UNIT}.
 */
public final class Journal {
    /**
     * The record of an accepted result.
     *
     * @param input the input's digest
     */
    record Entry(String answer, List<String> workers, String input) {}

    /**
     * The job's saved state for a unit that has no result yet.
     *
     * @param input the input's digest
     */
    record Note(String text, String input) {}

    private static final String WRITING = "writing:";

    private final LineLog log;
    private final Set<String> written = new HashSet<>();
    private final Map<String, List<Note>> notes = new HashMap<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final Set<String> caught = new LinkedHashSet<>();

    public Journal(Path file) throws IOException {
        log = new LineLog(file);
        log.lines().forEach(this::read);
    }

    private void read(String line) {
        String[] words = line.split(" ", 5);
        if (words.length == 5 && words[0].equals("settled")) {
            entries.put(words[4], new Entry(words[1], List.of(words[2].split(",")), words[3]));
            notes.remove(words[4]);
            written.add(encoded(words[4]));
        } else if (line.startsWith(WRITING)) {
            written.add(line.substring(WRITING.length()));
        } else if (words.length >= 4 && words[0].equals("unsettled")) {
            notes.computeIfAbsent(line.split(" ", 4)[3], unit -> new ArrayList<>())
                    .add(new Note(words[1], words[2]));
        } else if (line.startsWith("reopened ")) {
            entries.remove(line.substring("reopened ".length()));
        } else if (words.length == 2 && words[0].equals("caught")) {
            caught.add(words[1]);
        }
    }

    /** Returns the entries of earlier runs, by unit. */
    Map<String, Entry> entries() {
        return entries;
    }

    public Set<String> caught() {
        return caught;
    }

    /** Records that a result is about to be stored, so that a run after a crash can tell it from a file of the user. */
    void writing(String unit) throws IOException {
        log.add(WRITING + encoded(unit));
    }

    /** Returns whether an earlier run has stored a result for the unit, or has begun to. */
    boolean hasWritten(String unit) {
        return written.contains(encoded(unit));
    }

    /** Returns whether an earlier run has stored any result, or has begun to. */
    boolean hasWrittenAny() {
        return !written.isEmpty();
    }

    private static String encoded(String unit) {
        return URLEncoder.encode(unit, StandardCharsets.UTF_8);
    }

    void settled(String unit, Entry entry) throws IOException {
        if (isOneLine(unit)) {
            log.add("settled " + entry.answer() + " " + String.join(",", entry.workers()) + " " + entry.input() + " "
                    + unit);
        }
    }

    /** Returns a unit's notes from earlier runs, oldest first. */
    public List<Note> notes(String unit) {
        return notes.getOrDefault(unit, List.of());
    }

    public void unsettled(String unit, Note note) throws IOException {
        if (isOneLine(unit)) {
            log.add("unsettled " + note.text() + " " + note.input() + " " + unit);
        }
    }

    /** A unit whose file name contains a line break is not recorded, so it is computed again. */
    private static boolean isOneLine(String unit) {
        return unit.indexOf('\n') < 0 && unit.indexOf('\r') < 0;
    }

    void reopened(String unit) throws IOException {
        log.add("reopened " + unit.replace('\n', ' ').replace('\r', ' '));
    }

    public void caught(String worker) throws IOException {
        log.add("caught " + worker);
    }

    void sync() throws IOException {
        log.sync();
    }
}
