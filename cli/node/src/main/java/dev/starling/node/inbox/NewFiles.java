package dev.starling.node.inbox;

import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The files that the inbox has saved in the last week, and that the user has not moved yet. Each line of the record has the Unix time, the
 * sender and the file's URI. They are only shown, so a damaged line is ignored.
 */
public final class NewFiles {
    private static final Duration NEW_FOR = Duration.ofDays(7);
    private static final int ENTRIES_MAX = 1000;

    public record Entry(Instant time, PeerId sender, Path path) {}

    private final Path file;

    public NewFiles(Path profileData) {
        file = profileData.resolve("up.arrivals");
    }

    /** Returns the entries, the newest first, or throws with {@code STORAGE}. */
    public synchronized List<Entry> read(Instant now) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .flatMap(line -> parse(line).stream())
                    .filter(entry -> entry.time.isAfter(now.minus(NEW_FOR)) && Files.exists(entry.path))
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.STORAGE, "cannot read " + file + ": " + FileProblems.text(e), e);
        }
    }

    private static Optional<Entry> parse(String line) {
        String[] fields = line.split(" ", -1);
        try {
            return fields.length == 3 && fields[2].startsWith("file:")
                    ? Optional.of(new Entry(
                            Instant.ofEpochSecond(Long.parseLong(fields[0])),
                            PeerId.parse(fields[1]),
                            Path.of(URI.create(fields[2]))))
                    : Optional.empty();
        } catch (IllegalArgumentException | DateTimeException damaged) {
            return Optional.empty();
        }
    }

    /** Records an arrival, or throws with {@code STORAGE}. */
    public synchronized void add(Entry arrival) {
        List<Entry> all = new ArrayList<>(read(arrival.time));
        all.removeIf(earlier -> earlier.path.equals(arrival.path.toAbsolutePath()));
        all.addFirst(arrival);
        String text = all.stream()
                .limit(ENTRIES_MAX)
                .map(entry -> entry.time.getEpochSecond() + " " + entry.sender + " "
                        + entry.path.toUri().toASCIIString() + "\n")
                .collect(Collectors.joining());
        try {
            StagedFile.replace(file, text.getBytes(StandardCharsets.US_ASCII), StagedFile.Access.OWNER_ONLY);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file + ": " + FileProblems.text(e), e);
        }
    }
}
