package dev.starling.cli.transfer;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.PathConverter;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.transfer.DownloadFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * The destination of a download, from {@code --output}.
 *
 * @param folder whether the download is saved inside the path, under its own name
 */
public record Destination(Path path, boolean folder) {
    /**
     * Validates the destination before any connection is made. A trailing slash means a folder, which is created if
     * necessary.
     *
     * @param given the option's value, or null for the current folder
     * @param usage creates the error for an invalid path
     */
    public static Destination of(Shell shell, @Nullable String given, Function<String, RuntimeException> usage) {
        if ("-".equals(given)) {
            throw usage.apply("--output takes a file or a folder, not \"-\"; this command cannot write the download"
                    + " to stdout");
        }
        Path path;
        try {
            path = given == null ? Path.of("") : new PathConverter(shell).convert(given);
        } catch (TypeConversionException e) {
            throw usage.apply("--output: " + e.getMessage());
        }
        return of(path, given != null && given.endsWith("/"));
    }

    static Destination of(Path path, boolean createsFolder) {
        Path whole = path.toAbsolutePath();
        if (createsFolder) {
            if (Files.exists(whole) && !Files.isDirectory(whole)) {
                throw new CommandFailed(path + " is not a folder; choose another path with --output");
            }
            try {
                FileSync.createFolders(whole);
            } catch (IOException e) {
                throw new CommandFailed("cannot make the folder " + path + ": " + FileProblems.text(e));
            }
        }
        boolean folder = Files.isDirectory(whole);
        Path into = folder ? whole : whole.getParent();
        if (into == null || !Files.isDirectory(into)) {
            throw new CommandFailed("there is no folder " + into + "; make it, or name another place with --output");
        }
        return new Destination(path, folder);
    }

    /**
     * Returns the download's target.
     *
     * @param offered the name that the sender gave
     */
    public DownloadFolder place(String offered) {
        return folder ? DownloadFolder.of(path, offered) : DownloadFolder.at(path);
    }
}
