package dev.starling.internal.store.disk;

import dev.starling.internal.host.platform.Platform;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Locates the user's home folder, and the paths that depend on it. */
public final class HomeFolder {
    /** A variable of a shell, of cmd.exe or of systemd. A name such as {@code Outer$Inner.class} is not one. */
    private static final Pattern VARIABLE = Pattern.compile(
            "^\\$[A-Za-z_]|\\$[{(]|\\$[A-Z_]{2,}(?![A-Za-z])|%[A-Za-z_]{4,}[\\w()]*%|^%TMP%|^%[A-Za-z]$|`.+`");

    /** A URL, a remote path of scp, or a Windows drive. */
    private static final Pattern ELSEWHERE = Pattern.compile("[\\w.+@-]+:[/\\\\~]");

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
        return locate(environment, "XDG_RUNTIME_DIR", Platform.current().runtimeFolder());
    }

    /** Returns Starling's folder in the one that an XDG variable names, or else the platform's usual one. */
    public static Optional<Path> locate(Map<String, String> environment, String xdgVariable, Platform.Location usual) {
        return variable(environment, xdgVariable)
                .map(base -> base.resolve("starling"))
                .or(() -> variable(environment, usual.variable()).map(base -> base.resolve(usual.below())));
    }

    /** Returns whether the first name of a path is {@code ~}. */
    public static boolean isNamedBy(String path) {
        return path.equals("~") || path.startsWith("~/") || path.startsWith("~" + File.separator);
    }

    /**
     * Parses a path that a user has written, and expands a leading {@code ~}. No shell does that in {@code --state=~/x}, after a prefix,
     * in a file or on Windows.
     *
     * @throws InvalidPathException also if the path needs a home folder and the user has none, or if it only has a meaning for another
     *     program, as with a variable or a URL. Such a name is literal if it exists, or if the path begins with {@code ./}
     */
    public static Path expand(String path, Map<String, String> environment) {
        return path.startsWith("./") ? Path.of(path) : expand(path, environment, Path.of(""));
    }

    /** Parses a path in a configuration file, where a relative path refers to {@code folder} and {@code ./} has no special meaning. */
    public static Path expand(String path, Map<String, String> environment, Path folder) {
        Path written = withHome(path, environment);
        if (!written.isAbsolute()
                && !exists(folder.resolve(written.getNameCount() == 0 ? written : written.getName(0)))) {
            if (path.matches("(?s)~[^$].*|\\s+([~/].*)?")) {
                throw new InvalidPathException(
                        path, "only ~/ at its very beginning stands for a home folder; give the full path");
            }
            if (ELSEWHERE.matcher(path).lookingAt()) {
                throw new InvalidPathException(
                        path, "it is a URL or a path of another system; give the path of a local file or folder");
            }
        }
        Path whole = folder.resolve(written);
        for (Path part = whole; part != null; part = part.getParent()) {
            if (VARIABLE.matcher(String.valueOf(part.getFileName())).find() && !exists(part)) {
                throw new InvalidPathException(
                        path,
                        "variables are not expanded in " + part.getFileName()
                                + "; write ~ for the home folder, or give the full path");
            }
        }
        return whole;
    }

    private static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    private static Path withHome(String path, Map<String, String> environment) {
        if (!isNamedBy(path)) {
            return Path.of(path);
        }
        Path home = of(environment)
                .orElseThrow(() -> new InvalidPathException(
                        path, "it refers to the home folder, but HOME is not set; give the full path instead of ~"));
        return Path.of(home.toString(), path.substring(1));
    }
}
