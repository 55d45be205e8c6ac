package dev.starling.internal.sockets.quic;

import dev.starling.internal.host.platform.Variables;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/** What the key log and the qlog files have in common. Their failures cause a warning, and never affect a connection. */
final class DiagnosticFiles {
    private DiagnosticFiles() {}

    /** Returns the value of an environment variable, unless it is unset or empty. */
    static Optional<String> named(String variable) {
        return Optional.ofNullable(Variables.ofProcess().get(variable)).filter(value -> !value.isEmpty());
    }

    static void warn(String message) {
        System.getLogger("dev.starling.net").log(System.Logger.Level.WARNING, message);
    }

    static void close(Closeable file) {
        try {
            file.close();
        } catch (IOException late) {
            // The file is not buffered, so a write has already reported any loss.
        }
    }
}
