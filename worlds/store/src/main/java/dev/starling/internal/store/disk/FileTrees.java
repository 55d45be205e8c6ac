package dev.starling.internal.store.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Operations on a folder with all its content. */
public final class FileTrees {
    private FileTrees() {}

    /** Returns whether a file, a folder or a link exists. Unlike {@link Files#exists}, it does not take a disk error for absence. */
    public static boolean exists(Path path) throws IOException {
        return attributes(path, LinkOption.NOFOLLOW_LINKS).isPresent();
    }

    /** Like {@link Files#isRegularFile}, but throws on a disk error. */
    public static boolean isRegularFile(Path path) throws IOException {
        return attributes(path).filter(BasicFileAttributes::isRegularFile).isPresent();
    }

    /** Returns the attributes of a path, or empty if it does not exist. It throws on a disk error. */
    public static Optional<BasicFileAttributes> attributes(Path path, LinkOption... options) throws IOException {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, options));
        } catch (FileSystemException e) {
            if (e instanceof NoSuchFileException || isBelowFile(path)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns whether a part of the path is certainly not a folder. The JDK reports that only as a text in the user's language. */
    public static boolean isBelowFile(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        try {
            return parent != null
                    && !Files.readAttributes(parent, BasicFileAttributes.class).isDirectory();
        } catch (IOException unknown) {
            return isBelowFile(Objects.requireNonNull(parent));
        }
    }

    /** Deletes a file or a folder, if it exists, without following links. */
    public static void delete(Path top) throws IOException {
        if (!exists(top)) {
            return;
        }
        List<Path> all;
        try (Stream<Path> walk = Files.walk(top)) {
            all = walk.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        for (Path one : all.reversed()) {
            Files.delete(one);
        }
    }
}
