package dev.starling.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Creates temporary folders with short names on Windows. Below JUnit's default name, the path of a profile's control socket is so long
 * that it needs a symbolic link, which needs a privilege there.
 */
public final class ShortTempDirFactory implements TempDirFactory {
    public ShortTempDirFactory() {}

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
        if (!OS.WINDOWS.isCurrentOs()) {
            return Files.createTempDirectory("junit-");
        }
        String name = Integer.toHexString(ThreadLocalRandom.current().nextInt());
        return Files.createDirectory(Path.of(System.getProperty("java.io.tmpdir"), name));
    }
}
