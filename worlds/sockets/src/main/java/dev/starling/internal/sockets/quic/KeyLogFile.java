package dev.starling.internal.sockets.quic;

import dev.starling.internal.store.disk.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Appends the secrets of QUIC connections to the file that {@code STARLING_KEY_LOG} names (RFC 9850). This class is thread-safe. */
final class KeyLogFile implements Consumer<String>, AutoCloseable {
    private static final String VARIABLE = "STARLING_KEY_LOG";

    static final Optional<KeyLogFile> OF_PROCESS =
            DiagnosticFiles.named(VARIABLE).flatMap(name -> open(name, DiagnosticFiles::warn));

    private final String name;
    private final FileChannel file;
    private final Consumer<String> warnings;

    private KeyLogFile(String name, FileChannel file, Consumer<String> warnings) {
        this.name = name;
        this.file = file;
        this.warnings = warnings;
    }

    /** Warns in any case: either that secrets are logged, or why they are not. A file that other users can read is refused. */
    static Optional<KeyLogFile> open(String name, Consumer<String> warnings) {
        try {
            Path path = Path.of(name);
            if (OwnerOnly.isPosix(path)
                    && Files.exists(path)
                    && Files.getPosixFilePermissions(path).stream()
                            .anyMatch(
                                    Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ)
                                            ::contains)) {
                warnings.accept("no secrets are logged, because other users can read \"" + name
                        + "\"; run chmod 600 on it, or set " + VARIABLE + " to a new file");
                return Optional.empty();
            }
            FileChannel file = FileChannel.open(
                    path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OwnerOnly.file(path));
            warnings.accept(VARIABLE + " is set, so the secrets of all QUIC connections are written to \"" + name
                    + "\". Anyone who reads that file can decrypt their traffic; unset the variable when you are done");
            return Optional.of(new KeyLogFile(name, file, warnings));
        } catch (IOException | InvalidPathException e) {
            warnings.accept(cannotWrite(name, e));
            return Optional.empty();
        }
    }

    /** Each line is one write, so several processes can share the file. */
    @Override
    public void accept(String line) {
        if (!file.isOpen()) {
            return;
        }
        try {
            file.write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            warnings.accept(cannotWrite(name, e));
            close();
        }
    }

    @Override
    public void close() {
        DiagnosticFiles.close(file);
    }

    private static String cannotWrite(String name, Exception cause) {
        return "cannot write the key log \"" + name + "\" (" + cause + "); set " + VARIABLE
                + " to a file that you can write, or unset it";
    }
}
