package dev.starling.node.profile;

import dev.starling.internal.host.errno.Errno;
import dev.starling.internal.store.disk.StagedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;

/**
 * Changes the files that grant access when the disk has no room for a {@link StagedFile}, so that access can still be withdrawn. It writes
 * into the blocks that a file already has, which a copy-on-write file system may refuse too.
 */
final class FullDisk {
    /** One write within a page is not divided by a kill, or by a reader. */
    private static final int PAGE_BYTES = 4096;

    private FullDisk() {}

    /**
     * Replaces a TOML file. Shorter content is padded with a blank line where it differs, so that the lines that follow do not move, and a
     * power cut can damage only the changed ones.
     *
     * @param failure the failure of the usual replacement, which is thrown unless this one succeeds
     */
    static void replaceLines(Path file, byte[] content, IOException failure) throws IOException {
        requireFull(file, failure);
        byte[] before = TomlFile.bytesOf(file);
        if (content.length > before.length && content.length > PAGE_BYTES) {
            throw failure;
        }
        overwrite(file, content.length < before.length ? padded(content, before) : content, failure);
    }

    /** Like {@link #replaceLines}, for a file that has a checksum and an intact copy. */
    static void replaceCopy(Path file, byte[] content, IOException failure) throws IOException {
        requireFull(file, failure);
        overwrite(file, content, failure);
    }

    private static void requireFull(Path file, IOException failure) throws IOException {
        Errno errno = Errno.of(failure);
        boolean full = errno == Errno.ENOSPC || errno == Errno.EDQUOT || (errno == Errno.OTHER && hasNoSpace(file));
        if (!full || !Files.isRegularFile(file)) {
            throw failure;
        }
    }

    /** Asks the file system, because an error that the system has translated is not recognized. */
    private static boolean hasNoSpace(Path file) {
        try {
            return Files.getFileStore(file).getUsableSpace() == 0;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    private static byte[] padded(byte[] content, byte[] before) {
        int gap = before.length - content.length;
        int tail = content.length;
        while (tail > 0 && content[tail - 1] == before[tail - 1 + gap]) {
            tail--;
        }
        while (tail > 0 && tail < content.length && content[tail - 1] != '\n') {
            tail++;
        }
        byte[] result = Arrays.copyOf(content, before.length);
        Arrays.fill(result, tail, tail + gap, (byte) ' ');
        result[tail + gap - 1] = '\n';
        System.arraycopy(content, tail, result, tail + gap, content.length - tail);
        return result;
    }

    private static void overwrite(Path file, byte[] content, IOException failure) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            extend(channel, content.length);
            write(channel, content, 0);
            channel.truncate(content.length);
            channel.force(true);
            // A running command may have read the earlier content after the write had set the time.
            long modifiedMs = Files.getLastModifiedTime(file).toMillis();
            Files.setLastModifiedTime(file, FileTime.fromMillis(modifiedMs + 1));
        } catch (IOException e) {
            failure.addSuppressed(e);
            throw failure;
        }
    }

    /** Only this step can need a new block, so it comes before any content changes. */
    private static void extend(FileChannel channel, int bytes) throws IOException {
        long size = channel.size();
        byte[] blankLines = new byte[(int) Math.max(0, bytes - size)];
        Arrays.fill(blankLines, (byte) '\n');
        try {
            write(channel, blankLines, size);
        } catch (IOException e) {
            channel.truncate(size);
            throw e;
        }
    }

    private static void write(FileChannel channel, byte[] content, long position) throws IOException {
        for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
            channel.write(rest, position + rest.position());
        }
    }
}
