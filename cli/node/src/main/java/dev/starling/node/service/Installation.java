package dev.starling.node.service;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jars from which this process loads its classes, as they were at its start. This class is not thread-safe. */
public final class Installation {
    /** The end of a jar, which has the checksums and the offsets of its last entries. */
    private static final int TAIL_BYTES = 4096;

    /** What has happened to the jars, the worst last. */
    public enum State {
        UNCHANGED,
        /** Other files have taken their place. The process still reads the earlier ones, which it has open. */
        REPLACED,
        /** Their content has changed, so the process can no longer load classes. */
        OVERWRITTEN
    }

    private record Jar(Path path, @Nullable Object key, FileTime modified, long bytes, int tailHash) {}

    private final List<Jar> jars = new ArrayList<>();

    /** Records the jars in a folder. */
    public Installation(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".jar")).toList()) {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                jars.add(new Jar(file, now.fileKey(), now.lastModifiedTime(), now.size(), tailHash(file)));
            }
        } catch (IOException unreadable) {
            // The jars that could be read are watched.
        }
    }

    /** Records the jars of this program. There are none if it runs from folders of classes. */
    public static Installation ofProcess() {
        return new Installation(JavaCommand.ownJar().resolveSibling("."));
    }

    private static int tailHash(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] tail = new byte[(int) Math.min(TAIL_BYTES, in.length())];
            in.seek(in.length() - tail.length);
            in.readFully(tail);
            return Arrays.hashCode(tail);
        }
    }

    /** Compares the files with the record. It loads no class of Starling after its first call. */
    public State check() {
        State worst = State.UNCHANGED;
        for (Jar jar : jars) {
            State state = stateOf(jar);
            worst = state.compareTo(worst) > 0 ? state : worst;
        }
        return worst;
    }

    private static State stateOf(Jar jar) {
        try {
            BasicFileAttributes now = Files.readAttributes(jar.path, BasicFileAttributes.class);
            if (now.size() == jar.bytes
                    && (now.lastModifiedTime().equals(jar.modified) || tailHash(jar.path) == jar.tailHash)) {
                return State.UNCHANGED;
            }
            return jar.key != null && Objects.equals(now.fileKey(), jar.key) ? State.OVERWRITTEN : State.REPLACED;
        } catch (IOException missing) {
            return Files.notExists(jar.path) ? State.REPLACED : State.UNCHANGED;
        }
    }
}
