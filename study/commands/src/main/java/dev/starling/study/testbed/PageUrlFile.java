package dev.starling.study.testbed;

import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a running testbed stores its page's URL, including the token, for the same user's other commands.
 * Only its owner can read it, and it is deleted when the testbed exits.
 */
final class PageUrlFile implements AutoCloseable {

    private final @Nullable Path path;
    private final String address;

    private PageUrlFile(@Nullable Path path, String address) {
        this.path = path;
        this.address = address;
    }

    /** Returns the file's path, or empty for a user without a home folder, as in some containers. */
    private static Optional<Path> path() {
        return HomeFolder.runtime(System.getenv())
                .or(() -> HomeFolder.of(System.getenv()).map(home -> home.resolve(".cache/starling")))
                .map(folder -> folder.resolve("testbed.url"));
    }

    /** Stores the URL, replacing that of an earlier testbed. Does nothing if the file cannot be written. */
    static PageUrlFile write(String address) {
        Path path = path().orElse(null);
        if (path == null) {
            return new PageUrlFile(null, address);
        }
        try {
            Files.createDirectories(path.getParent(), OwnerOnly.folder(path));
            StagedFile.replace(path, (address + "\n").getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
            return new PageUrlFile(path, address);
        } catch (IOException e) {
            return new PageUrlFile(null, address);
        }
    }

    /** Returns the stored URL, if any. */
    static Optional<String> read() {
        Path path = path().orElse(null);
        try {
            return path == null
                    ? Optional.empty()
                    : Optional.of(Files.readString(path).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        // Do not delete a later testbed's file.
        if (path != null && read().equals(Optional.of(address))) {
            try {
                Files.deleteIfExists(path);
            } catch (IOException e) {
                // The next testbed replaces it.
            }
        }
    }
}
