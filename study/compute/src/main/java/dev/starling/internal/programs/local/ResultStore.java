package dev.starling.internal.programs.local;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.peer.PeerException;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Combines the units with their journal. A stored result is valid only for the input that it was computed from. */
public final class ResultStore {
    /** Enough to distinguish different contents of one input. */
    private static final int DIGEST_BYTES = 12;

    private final WorkUnits units;
    private final Journal journal;
    private final Map<String, Journal.Entry> known = new HashMap<>();
    private final Map<String, String> inputs = new ConcurrentHashMap<>();

    /**
     * Loads the stored results, and deletes those that are no longer valid.
     *
     * @throws PeerException if a file that the job has not written is in the place of a result
     */
    public ResultStore(WorkUnits units, Journal journal) throws IOException {
        this.units = units;
        this.journal = journal;
        for (String name : units.names()) {
            Optional<Path> foreign = units.foreignFile(name, journal);
            if (foreign.isPresent()) {
                throw wouldOverwrite(foreign.get());
            }
        }
        for (String name : units.names()) {
            if (units.has(name)) {
                Journal.Entry entry = journal.entries().get(name);
                if (entry != null
                        && !journal.caught().containsAll(entry.workers())
                        && entry.input().equals(digest(units.input(name)))) {
                    known.put(name, entry);
                } else {
                    units.forget(name);
                }
            }
        }
        units.sync();
    }

    static PeerException wouldOverwrite(Path file) {
        return new PeerException(
                PeerException.Code.STORAGE,
                file
                        + " is not a result of this job and would be overwritten: move it, or name another folder with --out");
    }

    public List<String> names() {
        return units.names();
    }

    /** Returns a digest that changes whenever the inputs do. */
    String edition() {
        return digest(units.edition().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the valid results of earlier runs, by unit. */
    public Map<String, Journal.Entry> known() {
        return known;
    }

    /** Returns the workers that returned a wrong result in an earlier run. */
    public Set<String> caught() {
        return journal.caught();
    }

    byte[] input(String name) throws IOException {
        byte[] input = units.input(name);
        inputs.put(name, digest(input));
        return input;
    }

    /**
     * Stores a result.
     *
     * @throws IllegalArgumentException if the output format cannot hold the result
     */
    public void store(String name, SettledUnit settled) throws IOException {
        journal.writing(name);
        if (units.publishesEachResult()) {
            // After a power cut, the journal must say that the file is this job's.
            sync();
        }
        units.store(name, settled.outcome().output());
        journal.settled(name, new Journal.Entry(settled.resultToken(), settled.workers(), digestOf(name)));
    }

    public void unsettled(String name, String note) throws IOException {
        journal.unsettled(name, new Journal.Note(note, digestOf(name)));
    }

    /** Returns the notes of earlier runs about an unfinished unit, for its current input. */
    public List<String> notes(String name) {
        return journal.notes(name).stream()
                .filter(note -> note.input().equals(digestOf(name)))
                .map(Journal.Note::text)
                .toList();
    }

    /** Returns an input's digest. A volunteer may deliver the result of an input that only an earlier run has read. */
    private String digestOf(String name) {
        String read = inputs.get(name);
        try {
            return read == null ? digest(units.input(name)) : read;
        } catch (IOException gone) {
            // The next run repeats this unit and reports the problem with its input.
            return "unread";
        }
    }

    void forget(String name) throws IOException {
        units.forget(name);
        units.sync();
        journal.reopened(name);
    }

    public void caught(String worker) throws IOException {
        journal.caught(worker);
    }

    public void finish() throws IOException {
        sync();
        units.finish();
    }

    private void sync() throws IOException {
        journal.sync();
        units.sync();
    }

    private static String digest(byte[] input) {
        byte[] all = Hashes.sha256(input);
        return HexFormat.of().formatHex(all, 0, DIGEST_BYTES);
    }
}
