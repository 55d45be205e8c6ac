package dev.starling.internal.store.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes output files that a user has named. A symbolic link keeps pointing to its target, and a pipe or a device
 * receives the content instead of being replaced. The methods are thread-safe and block on the disk.
 */
public final class OutputFile {

    private OutputFile() {}

    /**
     * Replaces a file atomically and keeps its permissions. A reader sees either the old or the new content, even after
     * a crash.
     *
     * @throws IOException if the path is a folder or cannot be written
     */
    public static void replace(Path given, byte[] content) throws IOException {
        StagedFile.replaceTarget(given, content, StagedFile.Access.DEFAULT);
    }
}
