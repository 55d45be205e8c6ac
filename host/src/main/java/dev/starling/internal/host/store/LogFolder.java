package dev.starling.internal.host.store;

import java.io.IOException;
import java.util.Arrays;
import java.util.SortedSet;

/** The file system operations that the stores need. The folder is on a real or simulated disk, or in memory. */
public interface LogFolder {
    /** Returns the names of the files, or none if the folder does not exist. */
    SortedSet<String> names() throws IOException;

    /**
     * Reads the first {@code bytesMax} bytes of a file.
     *
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     */
    byte[] read(String name, int bytesMax) throws IOException;

    /** Reads up to {@code count} bytes from a position. The default suits a folder in memory. */
    default byte[] read(String name, long position, int count) throws IOException {
        byte[] start = read(name, (int) Math.min(Integer.MAX_VALUE, position + count));
        return Arrays.copyOfRange(start, (int) Math.min(position, start.length), start.length);
    }

    /**
     * Returns the length of a file. The default suits a folder in memory.
     *
     * @throws java.nio.file.NoSuchFileException if the file does not exist
     */
    default long size(String name) throws IOException {
        return read(name, Integer.MAX_VALUE).length;
    }

    /** Opens a file for writing. A missing file or folder is created, readable only by its owner. */
    LogFile open(String name) throws IOException;

    /**
     * Opens a file whose content the caller continues. The default suits a folder from which no other program removes files.
     *
     * @throws java.nio.file.NoSuchFileException if it has been removed; creating it again would hide that loss
     */
    default LogFile openExisting(String name) throws IOException {
        return open(name);
    }

    void delete(String name) throws IOException;

    /** Renames a file atomically, replacing any file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Blocks until all creations, deletions and renames in the folder are durable. */
    void force() throws IOException;

    /** Deletes the empty folder. {@link #open} creates it again. */
    default void remove() throws IOException {}

    /** Returns a thread-safe subfolder whose owner notices by itself when files are removed. The default suits a folder in memory. */
    default LogFolder subfolder(String name) {
        return new MemoryFolder();
    }

    /** Returns the folder's path for messages. */
    String path();

    /** Returns the reason of a failure for messages. */
    default String describe(IOException failure) {
        return String.valueOf(failure.getMessage());
    }
}
