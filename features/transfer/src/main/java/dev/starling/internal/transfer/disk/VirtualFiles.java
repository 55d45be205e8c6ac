package dev.starling.internal.transfer.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes files whose content is generated when they are read. Their size is false: procfs reports zero, and sysfs
 * one memory page. The content can differ with each read, so it is read once and kept in memory.
 */
public final class VirtualFiles {
    private static final int BYTES_MAX = 16 << 20;

    private VirtualFiles() {}

    /** Returns the content of a virtual file, or null if the reported size can be trusted. */
    public static byte @Nullable [] snapshot(Path file, long reportedBytes) throws IOException {
        if (reportedBytes != 0 && reportedBytes != 4 << 10 && reportedBytes != 16 << 10 && reportedBytes != 64 << 10) {
            return null;
        }
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX + 1);
        }
        // If the size has changed, this is an ordinary file that is being written. The caller detects that.
        if (content.length == reportedBytes || Files.size(file) != reportedBytes) {
            return null;
        }
        if (content.length > BYTES_MAX) {
            throw new IOException(file + " is a virtual file with more than 16 MiB; copy it to an ordinary file first");
        }
        return content;
    }
}
