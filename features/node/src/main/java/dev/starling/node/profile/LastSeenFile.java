package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.net.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The times at which the contacts were last connected, one {@code PEER_ID SECONDS} on each line. They are only shown, so damage is ignored. */
public final class LastSeenFile {
    private static final long BYTES_MAX = 1 << 20;

    private final Path file;

    public LastSeenFile(UserFolders folders) {
        file = folders.running().resolve("last-seen");
    }

    /** Returns the entries before the first damaged one. */
    public Map<PeerId, Instant> read() {
        Map<PeerId, Instant> times = new LinkedHashMap<>();
        try {
            if (Files.size(file) <= BYTES_MAX) {
                for (String line : Files.readAllLines(file)) {
                    int space = line.indexOf(' ');
                    times.put(
                            PeerId.parse(line.substring(0, Math.max(0, space))),
                            Instant.ofEpochSecond(Long.parseLong(line.substring(space + 1))));
                }
            }
        } catch (IOException | IllegalArgumentException | DateTimeException missingOrDamaged) {
            // The next write replaces the file.
        }
        return times;
    }

    /** Replaces the file, or throws with {@code STORAGE}. */
    public void write(Map<PeerId, Instant> times) {
        String text = times.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue().getEpochSecond() + "\n")
                .collect(Collectors.joining());
        try {
            Path next = Files.writeString(file.resolveSibling("last-seen.new"), text);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file + ": " + FileProblems.text(e), e);
        }
    }
}
