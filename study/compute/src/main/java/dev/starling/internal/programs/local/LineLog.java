package dev.starling.internal.programs.local;

import dev.starling.internal.store.disk.FileSync;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** An append-only file of lines. A partial last line, left by a power failure or a full disk, is truncated. */
public final class LineLog {
    private static final int SCAN_BYTES = 8 << 10;

    private final Path file;

    public LineLog(Path file) {
        this.file = file;
    }

    /** Returns true also after a disk error, which the following access then reports. */
    boolean exists() {
        return !Files.notExists(file);
    }

    /** Returns the lines that earlier runs wrote. */
    public List<String> lines() throws IOException {
        if (!exists()) {
            return List.of();
        }
        try (FileChannel all = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            all.truncate(endOfLastLine(all));
        }
        FileSync.rewrite(file);
        // A power cut can leave zeros in place of the lines that were not synced.
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            return in.lines().filter(line -> line.indexOf(0) < 0).toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Makes all lines so far durable. */
    public void sync() throws IOException {
        if (exists()) {
            FileSync.file(file);
            FileSync.folder(file.resolveSibling("."));
        }
    }

    /** Returns the offset after the last complete line. */
    private static long endOfLastLine(FileChannel all) throws IOException {
        for (long to = all.size(); to > 0; ) {
            long from = Math.max(0, to - SCAN_BYTES);
            ByteBuffer some = ByteBuffer.allocate((int) (to - from));
            while (some.hasRemaining() && all.read(some, from + some.position()) >= 0) {
                // A read may return fewer bytes than requested.
            }
            for (int i = some.position() - 1; i >= 0; i--) {
                if (some.get(i) == '\n') {
                    return from + i + 1;
                }
            }
            to = from;
        }
        return 0;
    }

    public synchronized void add(String line) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(line + "\n");
        try (FileChannel to = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long before = to.size();
            try {
                for (long at = before; bytes.hasRemaining(); ) {
                    at += to.write(bytes, at);
                }
            } catch (IOException full) {
                to.truncate(before);
                throw full;
            }
        }
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
