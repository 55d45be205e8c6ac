package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;

/** The programs and folders that setup.sh provides, and the resources of the tests. */
final class Environment {
    /** The deadline of a wait. It is generous, so that a busy machine fails no test. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Environment() {}

    static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), name + " is not set; start the tests with their run script");
    }

    /** Resolves a path in the repository's evidence folder. */
    static Path evidence(String path) {
        return Path.of(variable("ROOT"), "evidence", path);
    }

    /** Resolves a path in the temporary folder of this run. */
    static Path temporary(String path) {
        return Path.of(variable("WORK"), path);
    }

    static String resource(String name) {
        try (InputStream content = Environment.class.getResourceAsStream(name)) {
            return new String(content.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a file that only its owner can read, write and execute. */
    static Path writePrivate(Path file, String content) {
        try {
            return Files.setPosixFilePermissions(
                    Files.writeString(file, content), PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
