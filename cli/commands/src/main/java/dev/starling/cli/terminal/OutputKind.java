package dev.starling.cli.terminal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The destination of stdout. */
public enum OutputKind {
    /** The null device. */
    DISCARDED,
    FILE,
    /** A pipe, a socket, a terminal, or a destination that the system does not reveal. */
    STREAM;

    /** Returns the destination of this process's stdout. */
    public static OutputKind ofProcess() {
        Path out = Path.of("/dev/fd/1");
        try {
            return Files.isRegularFile(out) ? FILE : Files.isSameFile(out, Path.of("/dev/null")) ? DISCARDED : STREAM;
        } catch (IOException unknown) {
            return STREAM;
        }
    }
}
