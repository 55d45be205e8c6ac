package dev.starling.node.profile;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.internal.store.disk.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The messages of a room that an earlier run has printed, as one hash of an id on each line of a file. Several processes may append to the
 * file. It is not synced, because a lost mark only shows a message as new once more. This class is not thread-safe.
 */
public final class ReadMarks {
    private final Path file;
    private final Set<String> earlier = new HashSet<>();

    /** Reads the marks of a room in a folder, or throws with {@code STORAGE}. */
    public ReadMarks(Path folder, String room, String secret) {
        file = folder.resolve("read-" + NameFolder.secretName(room, secret));
        try {
            if (ProfileFiles.mayExist(file)) {
                new String(Files.readAllBytes(file), UTF_8).lines().forEach(earlier::add);
            }
        } catch (IOException e) {
            throw NameFolder.failure("read", file, e);
        }
    }

    public boolean isNew(String id) {
        return !earlier.contains(NameFolder.hash(id));
    }

    /** Marks messages for later runs, or throws with {@code STORAGE}. */
    public void add(Collection<String> ids) {
        // The leading line break ends a mark that a crash has cut short.
        String text = ids.stream()
                .filter(this::isNew)
                .map(id -> "\n" + NameFolder.hash(id))
                .collect(Collectors.joining());
        if (text.isEmpty()) {
            return;
        }
        try (FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OwnerOnly.file(file))) {
            ByteBuffer bytes = UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw NameFolder.failure("write", file, e);
        }
    }
}
