package dev.starling.internal.store.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Resolves paths that a user has named. */
public final class UserPaths {
    private UserPaths() {}

    /**
     * Returns the absolute path without {@code .} and {@code ..}. Unlike {@link Path#normalize}, this keeps the meaning that the operating
     * system gives to the path: after a symbolic link, {@code ..} is the parent of the link's target. Links after the last {@code ..} keep their names.
     */
    public static Path absolute(Path path) {
        Path absolute = path.toAbsolutePath();
        for (Path prefix = absolute; prefix != null; prefix = prefix.getParent()) {
            if (prefix.endsWith("..")) {
                try {
                    Path resolved = prefix.toRealPath();
                    for (int index = prefix.getNameCount(); index < absolute.getNameCount(); index++) {
                        resolved = resolved.resolve(absolute.getName(index));
                    }
                    return resolved.normalize();
                } catch (IOException unresolvable) {
                    // The caller's own access fails in the same way, and reports it.
                    return absolute;
                }
            }
        }
        return absolute.normalize();
    }
}
