package dev.starling.internal.sockets.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.Qlog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes a qlog file for each connection into the folder that {@code QLOGDIR} names. Any remote peer can cause files, so their number and
 * their total size are limited. This class is thread-safe.
 */
final class QlogFiles {
    private static final String VARIABLE = "QLOGDIR";
    private static final int OPEN_FILES_MAX = 256;
    private static final long BYTES_MAX = 1L << 30;

    /** Each file counts as at least this much, which limits the number of small ones. */
    private static final int FILE_BYTES = 16 << 10;

    /** It precedes each record of a JSON text sequence (RFC 7464). */
    private static final char RECORD_SEPARATOR = 0x1e;

    static final Optional<QlogFiles> OF_PROCESS = DiagnosticFiles.named(VARIABLE)
            .map(folder -> new QlogFiles(folder, OPEN_FILES_MAX, BYTES_MAX, DiagnosticFiles::warn));

    private enum Problem {
        TOO_MANY,
        TOO_LARGE,
        CANNOT_WRITE
    }

    private final String folder;
    private final int openFilesMax;
    private final long bytesMax;
    private final Consumer<String> warnings;
    private final Semaphore slots;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Set<Problem> reported = ConcurrentHashMap.newKeySet();

    QlogFiles(String folder, int openFilesMax, long bytesMax, Consumer<String> warnings) {
        this.folder = folder;
        this.openFilesMax = openFilesMax;
        this.bytesMax = bytesMax;
        this.warnings = warnings;
        slots = new Semaphore(openFilesMax);
    }

    /** Returns null if a limit is reached or the file cannot be created. */
    Qlog.@Nullable Sink open(Bytes originalId, boolean client) {
        if (!slots.tryAcquire()) {
            report(Problem.TOO_MANY, "some QUIC connections get no qlog file, because " + openFilesMax + " are open");
            return null;
        }
        try {
            if (reserve(FILE_BYTES)) {
                Path path = Files.createDirectories(Path.of(folder))
                        .resolve(originalId.hex() + (client ? "_client" : "_server") + ".sqlog");
                return new LogFile(Files.newOutputStream(path, StandardOpenOption.CREATE_NEW));
            }
        } catch (IOException | InvalidPathException e) {
            cannotWrite(e);
        }
        slots.release();
        return null;
    }

    private boolean reserve(int bytes) {
        boolean fits = usedBytes.addAndGet(bytes) <= bytesMax;
        if (!fits) {
            report(
                    Problem.TOO_LARGE,
                    "the qlog files in \"" + folder + "\" have reached their limit of " + (bytesMax >> 20)
                            + " MiB; restart the program to log more");
        }
        return fits;
    }

    private void cannotWrite(Exception cause) {
        report(
                Problem.CANNOT_WRITE,
                "cannot write a qlog file in \"" + folder + "\" (" + cause + "); set " + VARIABLE
                        + " to a folder that you can write, or unset it");
    }

    private void report(Problem problem, String message) {
        if (reported.add(problem)) {
            warnings.accept(message);
        }
    }

    /** Writes once in each turn of its connection, so the file is complete even if the process is killed. */
    private final class LogFile implements Qlog.Sink {
        private final StringBuilder pending = new StringBuilder();
        private @Nullable OutputStream out;

        LogFile(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(String record) {
            if (out != null) {
                pending.append(RECORD_SEPARATOR).append(record).append('\n');
            }
        }

        @Override
        public void flush() {
            byte[] records = pending.toString().getBytes(StandardCharsets.UTF_8);
            pending.setLength(0);
            try {
                if (out != null && records.length > 0) {
                    if (reserve(records.length)) {
                        out.write(records);
                    } else {
                        end();
                    }
                }
            } catch (IOException e) {
                cannotWrite(e);
                end();
            }
        }

        @Override
        public void close() {
            flush();
            end();
        }

        private void end() {
            if (out != null) {
                DiagnosticFiles.close(out);
                out = null;
                slots.release();
            }
        }
    }
}
