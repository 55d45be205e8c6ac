package dev.starling.internal.simulator.disk;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A path on a simulated disk. The empty path is relative and has no entry in {@code names}. */
record DiskPath(DiskFileSystem fileSystem, boolean absolute, List<String> names) implements Path {
    static DiskPath of(Path path) {
        if (path instanceof DiskPath own) {
            return own;
        }
        throw new ProviderMismatchException(path + " is not a path on a simulated disk; resolve its name as a string");
    }

    private boolean isEmpty() {
        return !absolute && names.isEmpty();
    }

    @Override
    public FileSystem getFileSystem() {
        return fileSystem;
    }

    @Override
    public boolean isAbsolute() {
        return absolute;
    }

    @Override
    public @Nullable Path getRoot() {
        return absolute ? new DiskPath(fileSystem, true, List.of()) : null;
    }

    @Override
    public @Nullable Path getFileName() {
        return getNameCount() == 0 ? null : getName(getNameCount() - 1);
    }

    @Override
    public @Nullable Path getParent() {
        return names.size() < (absolute ? 1 : 2)
                ? null
                : new DiskPath(fileSystem, absolute, names.subList(0, names.size() - 1));
    }

    @Override
    public int getNameCount() {
        return isEmpty() ? 1 : names.size();
    }

    @Override
    public Path getName(int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(int begin, int end) {
        if (begin < 0 || begin >= end || end > getNameCount()) {
            throw new IllegalArgumentException(this + " has no names from " + begin + " to " + end);
        }
        return isEmpty() ? this : new DiskPath(fileSystem, false, names.subList(begin, end));
    }

    @Override
    public boolean startsWith(Path other) {
        return other instanceof DiskPath start
                && start.isEmpty() == isEmpty()
                && start.names.size() <= names.size()
                && start.equals(new DiskPath(fileSystem, absolute, names.subList(0, start.names.size())));
    }

    @Override
    public boolean endsWith(Path other) {
        int begin = getNameCount() - other.getNameCount();
        return other.isAbsolute()
                ? equals(other)
                : begin >= 0 && subpath(begin, getNameCount()).equals(other);
    }

    @Override
    public DiskPath normalize() {
        List<String> kept = new ArrayList<>();
        for (String name : names) {
            if (name.equals("..") && !kept.isEmpty() && !kept.getLast().equals("..")) {
                kept.removeLast();
            } else if (!name.equals(".") && !(absolute && name.equals(".."))) {
                kept.add(name);
            }
        }
        return new DiskPath(fileSystem, absolute, kept);
    }

    @Override
    public Path resolve(Path other) {
        if (fileSystem.isReachableByName() && !(other instanceof DiskPath) && other.getRoot() == null) {
            return resolve(other.toString().replace(other.getFileSystem().getSeparator(), "/"));
        }
        List<String> all = new ArrayList<>(names);
        all.addAll(of(other).names);
        return other.isAbsolute() ? other : new DiskPath(fileSystem, absolute, all);
    }

    @Override
    public Path relativize(Path other) {
        if (absolute != other.isAbsolute()) {
            throw new IllegalArgumentException("only one of " + this + " and " + other + " is absolute");
        }
        List<String> from = normalize().names;
        List<String> to = of(other).normalize().names;
        int common = 0;
        while (common < Math.min(from.size(), to.size()) && from.get(common).equals(to.get(common))) {
            common++;
        }
        List<String> steps = new ArrayList<>(Collections.nCopies(from.size() - common, ".."));
        steps.addAll(to.subList(common, to.size()));
        return new DiskPath(fileSystem, false, steps);
    }

    @Override
    public URI toUri() {
        try {
            return new URI(
                    fileSystem.provider().getScheme(), null, toAbsolutePath().toString(), null);
        } catch (URISyntaxException impossible) {
            throw new AssertionError(impossible);
        }
    }

    @Override
    public File toFile() {
        if (!fileSystem.isReachableByName()) {
            throw new UnsupportedOperationException(
                    this
                            + " is on a simulated disk, which java.io reaches only in a @SimulationTest with simulateThreads = true");
        }
        return new File(toString());
    }

    @Override
    public Path toAbsolutePath() {
        return new DiskPath(fileSystem, true, names);
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        return new DiskPath(fileSystem, true, fileSystem.provider().realNames(this, options));
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw Disk.unsupported("watch services");
    }

    @Override
    public int compareTo(Path other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DiskPath path
                && fileSystem.equals(path.fileSystem)
                && absolute == path.absolute
                && names.equals(path.names);
    }

    /** Leaves out the file system, whose identity hash would make the order of hash tables differ between runs. */
    @Override
    public int hashCode() {
        return names.hashCode();
    }

    @Override
    public String toString() {
        return (absolute ? "/" : "") + String.join("/", names);
    }
}
