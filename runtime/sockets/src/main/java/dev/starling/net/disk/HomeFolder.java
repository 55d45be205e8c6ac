package dev.starling.net.disk;

import java.io.File;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Locates the user's home folder, and the paths that depend on it. */
public final class HomeFolder {
    private HomeFolder() {}

    /** Returns the home folder, or empty if the user has none, as in some containers. */
    public static Optional<Path> of(Map<String, String> environment) {
        return variable(environment, "HOME").or(() -> absolute(System.getProperty("user.home", "")));
    }

    /** Returns the path in a variable. A relative one is ignored, as the XDG base directory specification requires. */
    public static Optional<Path> variable(Map<String, String> environment, String name) {
        return absolute(environment.getOrDefault(name, ""));
    }

    private static Optional<Path> absolute(String path) {
        return Optional.of(Path.of(path)).filter(Path::isAbsolute);
    }

    /** Returns the folder for the sockets and addresses of the user's running processes, if the environment names one. */
    public static Optional<Path> runtime(Map<String, String> environment) {
        Optional<Path> windows = File.separatorChar == '\\' ? variable(environment, "LOCALAPPDATA") : Optional.empty();
        return variable(environment, "XDG_RUNTIME_DIR")
                .or(() -> windows)
                .or(() -> variable(environment, "HOME").map(home -> home.resolve(".cache")))
                .map(base -> base.resolve("starling"));
    }

    /** Returns whether the first name of a path is {@code ~}. */
    public static boolean isNamedBy(String path) {
        return path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator);
    }

    /**
     * Parses a path that a user has written, and expands a leading {@code ~}. No shell does that in {@code --state=~/x}, after a prefix,
     * in a file or on Windows.
     *
     * @throws InvalidPathException also if the path needs a home folder and the user has none
     */
    public static Path expand(String path, Map<String, String> environment) {
        if (!isNamedBy(path)) {
            return Path.of(path);
        }
        Path home = of(environment)
                .orElseThrow(() -> new InvalidPathException(
                        path, "it refers to the home folder, but HOME is not set; give the full path instead of ~"));
        return Path.of(home.toString(), path.substring(1));
    }
}
