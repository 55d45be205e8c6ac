package dev.starling.internal.programs.local;

import dev.starling.internal.host.store.AppendOnlyFile;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.state.DiskFolder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;

/** A log of plain text lines. A partial last line, left by a power failure or a full disk, does not count. This class is thread-safe. */
public final class LineLog {
    private static final int SCAN_BYTES = 8 << 10;

    private final Path file;
    private final AppendOnlyFile log;

    public LineLog(Path file) {
        this.file = file;
        log = new AppendOnlyFile(
                DiskFolder.shared(Objects.requireNonNull(file.toAbsolutePath().getParent())),
                String.valueOf(file.getFileName()));
    }

    /** Returns true also after a disk error, which the following access then reports. */
    private boolean exists() {
        return !Files.notExists(file);
    }

    /** Returns the lines that earlier runs wrote. */
    public synchronized List<String> lines() throws IOException {
        if (!exists()) {
            return List.of();
        }
        findEnd();
        try (log) {
            log.open();
        }
        // A power cut can leave zeros in place of the lines that were not synced.
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            return in.lines().filter(line -> line.indexOf(0) < 0).toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Makes all lines so far durable. */
    public synchronized void sync() throws IOException {
        if (exists() || log.length() > 0) {
            findEnd();
            try (log) {
                log.sync();
            }
        }
    }

    /** Finds the last complete line, unless the file ends where this instance has left it. */
    private void findEnd() throws IOException {
        long size = FileTrees.attributes(file).map(BasicFileAttributes::size).orElse(0L);
        if (size == 0 && log.length() > 0 && !exists()) {
            throw new NoSuchFileException(file.toString(), null, "it was removed while the job ran");
        } else if (size == 0) {
            log.onReplaced();
        } else if (size != log.length()) {
            try (FileChannel all = FileChannel.open(file, StandardOpenOption.READ)) {
                log.resume(endOfLastLine(all), log.syncedLength());
            }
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
        findEnd();
        try (log) {
            log.append(StandardCharsets.UTF_8.encode(line + "\n"));
        }
    }

    synchronized void delete() throws IOException {
        Files.deleteIfExists(file);
        log.onReplaced();
    }
}
