package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a profile stores of one room. Rooms of one name share a {@link NameFolder}, and differ in their secrets. Every failure is a
 * {@link PeerException} with {@code STORAGE}.
 *
 * @param folder the folder of the room's {@link RoomCopies}, which does not exist if the room was only used with other storage
 * @param secretFiles the files that hold its generated secret
 */
public record StoredRoom(NameFolder named, Path folder, List<Path> secretFiles) {
    /** Where a room's secret comes from. */
    public enum Access {
        /** The profile has its generated secret. */
        PRIVATE,
        /** The user gives the secret each time. */
        PASSWORD,
        OPEN
    }

    /** Returns the rooms of a profile, ordered by their folders. */
    public static List<StoredRoom> list(UserFolders profile) {
        return NameFolder.list(profile, NameFolder.Kind.ROOM).stream()
                .flatMap(named -> list(named).stream())
                .toList();
    }

    /** Returns the rooms of a name. An interrupted deletion leaves an empty one. */
    private static List<StoredRoom> list(NameFolder named) {
        Map<Path, List<Path>> rooms = new TreeMap<>();
        try (Stream<Path> entries = Files.list(named.path())) {
            entries.filter(Files::isDirectory).forEach(folder -> rooms.put(folder, new ArrayList<>()));
        } catch (IOException e) {
            throw NameFolder.failure("read", named.path(), e);
        }
        for (Path file : named.secretFiles()) {
            // A damaged secret gets an entry of its own.
            rooms.computeIfAbsent(RoomCopies.folder(named, NameFolder.content(file)), _ -> new ArrayList<>())
                    .add(file);
        }
        if (rooms.isEmpty()) {
            rooms.put(named.path().resolve(NameFolder.hash(named.name())), List.of());
        }
        return rooms.entrySet().stream()
                .map(room -> new StoredRoom(named, room.getKey(), List.copyOf(room.getValue())))
                .toList();
    }

    /** Returns whether a name looks like this room's. */
    public boolean isNamed(String other) {
        return named.isNamed(other);
    }

    public String name() {
        return named.name();
    }

    /** Returns a text that tells the room from others of its name, and does not help to guess its secret. */
    public String id() {
        String hash = String.valueOf(folder.getFileName());
        return hash.substring(0, Math.min(hash.length(), NameFolder.ID_CHARS));
    }

    public Access access() {
        if (!secretFiles.isEmpty()) {
            return Access.PRIVATE;
        }
        return folder.equals(RoomCopies.folder(named, name())) ? Access.OPEN : Access.PASSWORD;
    }

    private List<File> files() {
        try (Stream<Path> content = FileTrees.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            return Stream.concat(content, secretFiles.stream())
                    .map(Path::toFile)
                    .filter(File::isFile)
                    .toList();
        } catch (IOException e) {
            throw NameFolder.failure("read", folder, e);
        }
    }

    public long bytes() {
        return files().stream().mapToLong(File::length).sum();
    }

    /** Returns when a file of the room was last written. */
    public Instant lastUsed() {
        return Instant.ofEpochMilli(
                files().stream().mapToLong(File::lastModified).max().orElse(0));
    }

    /** Deletes the room's content and secret. It deletes nothing if a process uses a copy. */
    public void delete() {
        List<StateFolder> locked = new ArrayList<>();
        try {
            RoomCopies.copies(folder).forEach(copy -> locked.add(StateFolder.open(copy, _ -> {})));
        } finally {
            // Windows cannot delete a locked file.
            locked.forEach(StateFolder::close);
        }
        try {
            boolean last = list(named).stream().allMatch(room -> room.folder.equals(folder));
            // The secret and the name go last, so that the room stays listed if its deletion is interrupted.
            FileTrees.delete(folder);
            named.forget(secretFiles);
            if (last) {
                try (Stream<Path> entries = Files.list(named.path())) {
                    for (Path entry :
                            entries.filter(path -> !path.endsWith("name")).toList()) {
                        FileTrees.delete(entry);
                    }
                }
                FileTrees.delete(named.path());
            }
            FileSync.folder(last ? named.kind().folderIn(named.profile()) : named.path());
        } catch (IOException e) {
            throw NameFolder.failure("delete", folder, e);
        }
    }
}
