package dev.starling.internal.programs.local;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.peer.PeerException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Work units from a file: each non-blank line is one input, and its one-line result goes on the same line of a result
 * file with the same name. Progress is logged in {@code NAME.part}, as a line number with its result, or as {@code -}
 * and a line number for a discarded result.
 */
public final class LineUnits implements WorkUnits {
    private static final String FORGOTTEN = "-";
    /** The placeholder for a missing result. */
    private static final String MISSING = "null";

    private final List<String> lines;
    private final List<String> names;
    private final Path whole;
    private final LineLog part;
    private final Map<Integer, String> results = new ConcurrentHashMap<>();

    private LineUnits(List<String> lines, Path whole) throws IOException {
        this.lines = lines;
        this.whole = whole;
        names = IntStream.rangeClosed(1, lines.size())
                .filter(number -> !lines.get(number - 1).isBlank())
                .mapToObj(Integer::toString)
                .toList();
        Path log = whole.resolveSibling(whole.getFileName() + ".part");
        if (!Files.notExists(log) && !beginsLikeLog(log)) {
            throw ResultStore.wouldOverwrite(log);
        }
        part = new LineLog(log);
        // Files.exists would take a disk error for absence, and the results would be overwritten.
        if (!Files.notExists(whole)) {
            List<String> before = Files.readAllLines(whole);
            for (int i = 0; i < before.size(); i++) {
                results.put(i + 1, before.get(i));
            }
        }
        for (String line : part.lines()) {
            int blank = line.indexOf(' ');
            if (line.matches(FORGOTTEN + "[0-9]{1,9}")) {
                results.remove(Integer.parseInt(line.substring(1)));
            } else if (blank > 0 && line.substring(0, blank).matches("[0-9]{1,9}")) {
                results.put(Integer.parseInt(line.substring(0, blank)), line.substring(blank + 1));
            }
        }
    }

    /** Browsers also use the suffix ".part". The first line of a log may have been cut off by a crash. */
    private static boolean beginsLikeLog(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(16), StandardCharsets.ISO_8859_1)
                    .matches("(?s)-[0-9]{1,9}\n.*|[0-9]{1,9} .*|-?[0-9]{0,9}(\0.*)?");
        }
    }

    private static List<LineInput.Line> read(Path file) throws IOException {
        List<LineInput.Line> lines;
        try (InputStream in = Files.newInputStream(file)) {
            lines = all(new LineInput(in));
        }
        // A CR ends a record only in a file that does not use LF for that. A pipe cannot be read twice.
        if (lines.size() != 1 || !Files.isRegularFile(file)) {
            return lines;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return all(LineInput.withAnyEnding(in));
        }
    }

    private static List<LineInput.Line> all(LineInput input) throws IOException {
        List<LineInput.Line> lines = new ArrayList<>();
        for (LineInput.Line line = input.next(); line != null; line = input.next()) {
            lines.add(line);
            if (line.problem() != LineInput.Problem.NONE) {
                break;
            }
        }
        return lines;
    }

    public static LineUnits of(Path file, Path folder) throws IOException {
        List<String> lines = new ArrayList<>();
        for (LineInput.Line line : read(file)) {
            if (line.problem() != LineInput.Problem.NONE) {
                throw new PeerException(
                        PeerException.Code.STORAGE, file + ", line " + (lines.size() + 1) + ": " + line.problem().text);
            }
            String text = line.text();
            lines.add(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
        }
        FileSync.createFolders(folder);
        Path whole = folder.resolve(file.getFileName().toString());
        if (Files.exists(whole) && Files.isSameFile(file, whole)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "results would be written over " + file + ": name another folder with --out");
        }
        return new LineUnits(lines, whole);
    }

    @Override
    public List<String> names() {
        return names;
    }

    @Override
    public String edition() {
        return String.join("\n", lines);
    }

    @Override
    public byte[] input(String name) {
        return (lines.get(Integer.parseInt(name) - 1) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public synchronized void store(String name, byte[] result) throws IOException {
        String text = new String(result, StandardCharsets.UTF_8);
        if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), result)) {
            throw new IllegalArgumentException(
                    "its result is not UTF-8 text; use a folder with one file per input as --inputs");
        }
        text = text.stripTrailing();
        if (text.contains("\n") || text.contains("\r")) {
            throw new IllegalArgumentException(
                    "its result has several lines; use a folder with one file per input as --inputs");
        }
        part.add(name + " " + text);
        results.put(Integer.parseInt(name), text);
    }

    @Override
    public synchronized void forget(String name) throws IOException {
        part.add(FORGOTTEN + name);
        results.remove(Integer.parseInt(name));
    }

    @Override
    public boolean has(String name) {
        return results.containsKey(Integer.parseInt(name));
    }

    @Override
    public Optional<Path> foreignFile(String name, Journal journal) throws IOException {
        // A run in which every unit failed leaves only placeholders, and nothing in the journal.
        String stored = results.getOrDefault(Integer.parseInt(name), MISSING);
        boolean foreign =
                !journal.hasWrittenAny() && !stored.equals(MISSING) && !stored.isEmpty() && FileTrees.exists(whole);
        return foreign ? Optional.of(whole) : Optional.empty();
    }

    @Override
    public Path journal() {
        return whole.resolveSibling("." + whole.getFileName() + ".starling-compute-log");
    }

    @Override
    public synchronized void finish() throws IOException {
        try (StagedFile staged = new StagedFile(whole, StagedFile.Access.DEFAULT)) {
            Writer all = new BufferedWriter(new OutputStreamWriter(staged.output(), StandardCharsets.UTF_8));
            for (int i = 1; i <= lines.size(); i++) {
                all.write(lines.get(i - 1).isBlank() ? "" : results.getOrDefault(i, MISSING));
                all.write('\n');
            }
            all.flush();
            staged.publish();
        }
        part.delete();
    }

    @Override
    public void sync() throws IOException {
        part.sync();
    }
}
