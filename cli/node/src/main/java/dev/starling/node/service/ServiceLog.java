package dev.starling.node.service;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The output of a service whose manager keeps no log, with the time of each line. A full file becomes {@code NAME.1}, which replaces the previous one. This class is thread-safe. */
public final class ServiceLog extends OutputStream {
    /** Names the file in the service's environment. */
    public static final String VARIABLE = "STARLING_OUTPUT_FILE";

    static final int BYTES_MAX = 1 << 20;

    private final File file;
    private long lostBytes;
    private boolean atLineStart = true;

    public ServiceLog(Path file) {
        this.file = file.toFile();
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    /** A full disk must not end the service, so the next successful write reports what was lost. */
    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        try {
            if (file.length() + length > BYTES_MAX && file.exists()) {
                // launchd keeps the file open, and so may a reader on Windows. It is therefore copied, and not renamed.
                Files.copy(file.toPath(), Path.of(file + ".1"), StandardCopyOption.REPLACE_EXISTING);
                new FileOutputStream(file).close();
            }
            try (OutputStream out = new FileOutputStream(file, true)) {
                if (lostBytes > 0) {
                    out.write(
                            (lostBytes + " bytes could not be written to this log\n").getBytes(StandardCharsets.UTF_8));
                    lostBytes = 0;
                }
                out.write(stamped(bytes, offset, length));
            }
        } catch (IOException unwritable) {
            lostBytes += length;
        }
    }

    private byte[] stamped(byte[] bytes, int offset, int length) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (int at = offset; at < offset + length; at++) {
            if (atLineStart) {
                lines.writeBytes(
                        (Instant.now().truncatedTo(ChronoUnit.SECONDS) + " ").getBytes(StandardCharsets.UTF_8));
            }
            lines.write(bytes[at]);
            atLineStart = bytes[at] == '\n';
        }
        return lines.toByteArray();
    }

    static Optional<String> lastLine(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .reduce((_, later) -> later);
        } catch (IOException none) {
            return Optional.empty();
        }
    }
}
