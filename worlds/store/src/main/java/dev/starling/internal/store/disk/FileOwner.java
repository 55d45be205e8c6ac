package dev.starling.internal.store.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

/**
 * The owner of a file.
 *
 * @param isMe whether the owner is the user of this process, which holds for every file of a simulated or other in-memory file system
 */
public record FileOwner(String name, boolean isMe) {
    private static final Path SELF = Path.of("/proc/self");

    public static FileOwner of(Path file) throws IOException {
        UserPrincipal owner = Files.getOwner(file);
        return new FileOwner(owner.getName(), !file.getFileSystem().equals(SELF.getFileSystem()) || owner.equals(me()));
    }

    /** Returns whether this process runs as root. */
    public static boolean amRoot() throws IOException {
        return me().getName().equals("root");
    }

    /**
     * Returns the process's user, from /proc if possible, because in a container a user may have no name to look up.
     */
    private static UserPrincipal me() throws IOException {
        return Files.exists(SELF)
                ? Files.getOwner(SELF)
                : SELF.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName(System.getProperty("user.name"));
    }
}
