package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The times at which the contacts were last connected, one {@code PEER_ID SECONDS} on each line. They are only shown, so damage is ignored. */
public final class LastSeenFile {
    private static final long BYTES_MAX = 1 << 20;

    private final Path file;
    /** The error of the last read, after which the file may have entries that the caller lacks. */
    private @Nullable IOException readError;

    private Map<PeerId, Instant> recovered = Map.of();

    public LastSeenFile(UserFolders folders) {
        file = folders.running().resolve("last-seen");
    }

    /** Returns the entries before the first damaged one. */
    public Map<PeerId, Instant> read() {
        Map<PeerId, Instant> times = new LinkedHashMap<>();
        readError = null;
        try {
            if (Files.size(file) <= BYTES_MAX) {
                for (String line : Files.readAllLines(file)) {
                    int space = line.indexOf(' ');
                    times.put(
                            PeerId.parse(line.substring(0, Math.max(0, space))),
                            Instant.ofEpochSecond(Long.parseLong(line.substring(space + 1))));
                }
            }
        } catch (NoSuchFileException
                | CharacterCodingException
                | IllegalArgumentException
                | DateTimeException missingOrDamaged) {
            // The next write replaces the file.
        } catch (IOException e) {
            readError = e;
        }
        return times;
    }

    /** Replaces the file, or throws with {@code STORAGE}. Entries that {@link #read} has missed are kept. */
    public void write(Map<PeerId, Instant> times) {
        if (readError != null) {
            recovered = read();
        }
        if (readError != null) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot read " + file + ": " + FileProblems.text(readError), readError);
        }
        Map<PeerId, Instant> all = new LinkedHashMap<>(recovered);
        all.putAll(times);
        String text = all.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue().getEpochSecond() + "\n")
                .collect(Collectors.joining());
        try {
            StagedFile.replace(file, text.getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file + ": " + FileProblems.text(e), e);
        }
    }
}
