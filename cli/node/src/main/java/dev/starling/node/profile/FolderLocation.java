package dev.starling.node.profile;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Remembers a folder that a profile uses, and the mount point of its disk. A new folder may be created with its parents. A known one must not
 * be created while its disk is absent, because the disk would later hide it.
 */
public final class FolderLocation {
    /** No path contains this character. */
    private static final String SEPARATOR = "\0";

    private final UserFolders profile;
    private final Path file;
    private final Path folder;
    private final Predicate<Path> isMountPoint;

    /** @param name the name of the record in the profile's data folder */
    public FolderLocation(UserFolders profile, String name, Path folder) {
        this(profile, name, folder, FolderLocation::beginsDevice);
    }

    FolderLocation(UserFolders profile, String name, Path folder, Predicate<Path> isMountPoint) {
        this.profile = profile;
        file = profile.data().resolve(name);
        this.folder = folder.toAbsolutePath().normalize();
        this.isMountPoint = isMountPoint;
    }

    /** Throws with {@code STORAGE} if the folder has been used before, and its parent or its disk is missing. */
    public void requireDisk() {
        List<String> known = read();
        if (!known.getFirst().equals(folder.toString())) {
            return;
        }
        Path parent = folder.getParent();
        if (parent != null && Files.notExists(parent)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the folder " + parent + " is missing; connect its disk, or create it again");
        }
        Optional<Path> unmounted = ancestors()
                .filter(path -> path.toString().equals(known.getLast()) && !isMountPoint.test(path))
                .findFirst();
        if (unmounted.isPresent() && isEmpty()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the disk of " + folder + " is not mounted at " + unmounted.get() + "; mount it, or delete " + file
                            + " to use that folder without the disk");
        }
    }

    /** Records that the folder has been opened. */
    public void remember(Consumer<String> warnings) {
        List<String> now = List.of(
                folder.toString(),
                ancestors().filter(isMountPoint).findFirst().map(Path::toString).orElse(""));
        String consequence = "; the next start will not notice if the disk of " + folder + " is absent";
        try {
            if (!now.equals(read())) {
                profile.create(profile.data());
                StagedFile.replace(
                        file,
                        String.join(SEPARATOR, now).getBytes(StandardCharsets.UTF_8),
                        StagedFile.Access.OWNER_ONLY);
            }
        } catch (IOException e) {
            warnings.accept("cannot write " + file + ": " + FileProblems.text(e) + consequence);
        } catch (PeerException e) {
            warnings.accept(e.getMessage() + consequence);
        }
    }

    /** Returns the recorded folder and its mount point. Each is empty if it is unknown. */
    private List<String> read() {
        try {
            String[] parts = Files.readString(file).split(SEPARATOR, 2);
            return List.of(parts[0], parts.length > 1 ? parts[1] : "");
        } catch (IOException none) {
            return List.of("", "");
        }
    }

    private Stream<Path> ancestors() {
        return Stream.iterate(folder, path -> path.getParent() != null, Path::getParent);
    }

    /** A folder with content has been moved to another disk on purpose. */
    private boolean isEmpty() {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.findAny().isEmpty();
        } catch (IOException e) {
            return Files.notExists(folder);
        }
    }

    /** Windows has no device numbers. On Windows, an absent drive shows as a missing parent folder. */
    private static boolean beginsDevice(Path path) {
        try {
            return !Files.getAttribute(path, "unix:dev")
                    .equals(Files.getAttribute(path.resolveSibling("."), "unix:dev"));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
