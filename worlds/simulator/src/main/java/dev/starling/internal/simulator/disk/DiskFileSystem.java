package dev.starling.internal.simulator.disk;

import dev.starling.internal.host.store.VirtualDisk;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.peer.World;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The file system of a simulated disk. It has POSIX paths on every platform, and its working directory is the root. */
final class DiskFileSystem extends FileSystem implements VirtualDisk {
    private final Disk disk;
    private final DiskProvider provider;
    private final FileStore store;

    DiskFileSystem(Disk disk) {
        this.disk = disk;
        provider = new DiskProvider(disk);
        store = new DiskFileStore(disk);
    }

    boolean isReachableByName() {
        return disk.isReachableByName();
    }

    @Override
    public World world() {
        return disk.world;
    }

    @Override
    public BooleanSupplier crashWatch() {
        SimProcess caller = disk.caller();
        return () -> caller != null && caller.crashed();
    }

    @Override
    public DiskProvider provider() {
        return provider;
    }

    @Override
    public void close() {
        throw Disk.unsupported("closing");
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public List<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public List<FileStore> getFileStores() {
        return List.of(store);
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return DiskAttributeView.NAMES;
    }

    @Override
    public DiskPath getPath(String first, String... more) {
        String text = (first.isEmpty() ? "" : first + "/") + String.join("/", more);
        if (text.indexOf(0) >= 0) {
            throw new InvalidPathException(text, "Nul character not allowed");
        }
        return new DiskPath(
                this,
                text.startsWith("/"),
                Arrays.stream(text.split("/")).filter(name -> !name.isEmpty()).toList());
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher(portable(pattern));
        return path -> matcher.matches(Path.of(portable(path.toString())));
    }

    /** Replaces the part of the home folder's name that Windows rejects. */
    private static String portable(String text) {
        return text.replace(Disk.IMPOSSIBLE_NAME, "_simulated_");
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw Disk.unsupported("users");
    }

    @Override
    public WatchService newWatchService() {
        throw Disk.unsupported("watch services");
    }
}
