package dev.starling.internal.host.platform;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Renames files and folders. On Windows, that fails for a moment while a reader, the search index or a virus scanner has one open. */
public final class Renames {
    /** The pauses double from 1 ms up to this one, and add up to two seconds. */
    private static final long PAUSE_MS_MAX = 1024;

    private Renames() {}

    /** Renames a file atomically, and replaces one that has the new name. */
    public static void replace(Path from, Path to) throws IOException {
        retry(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Renames a file or a folder, or throws {@link FileAlreadyExistsException}. */
    public static void toUnusedName(Path from, Path to) throws IOException {
        retry(from, to);
    }

    private static void retry(Path from, Path to, CopyOption... options) throws IOException {
        for (long pauseMs = 1; ; pauseMs *= 2) {
            try {
                Files.move(from, to, options);
                return;
            } catch (FileSystemException e) {
                // A sharing violation has no exception type of its own.
                boolean mayBeOpen = e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
                if (!mayBeOpen
                        || !Platform.of(to).openFilesBlockRenames()
                        || pauseMs > PAUSE_MS_MAX
                        || !pause(pauseMs)) {
                    throw e;
                }
            }
        }
    }

    private static boolean pause(long ms) {
        try {
            Thread.sleep(ms);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
