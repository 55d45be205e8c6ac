package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.threads.ThreadScope;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Leads the names below a node's folder, and the methods of {@link File} for them, to that node's simulated disk. */
final class FileNameHooks {
    /** The name of a node follows this in the name of its folder. */
    private static final String MARK = "/<simulated>/";

    private interface Operation {
        @Nullable
        Object apply(Path path, Call call) throws IOException;
    }

    private FileNameHooks() {}

    static List<Hook> all() {
        return List.of(
                Hook.withThreads("sun/nio/fs/UnixFileSystem", "getPath(", FileNameHooks::getPath),
                Hook.withThreads("sun/nio/fs/WindowsFileSystem", "getPath(", FileNameHooks::getPath),
                file("toPath(", (path, call) -> path),
                file("exists(", (path, call) -> Files.exists(path)),
                file("canRead(", (path, call) -> Files.exists(path)),
                file("canWrite(", (path, call) -> Files.exists(path)),
                file("isDirectory(", (path, call) -> Files.isDirectory(path)),
                file("isFile(", (path, call) -> Files.isRegularFile(path)),
                file("getCanonicalPath(", (path, call) -> path.normalize().toString()),
                file("deleteOnExit(", (path, call) -> Hook.DONE),
                file("createNewFile(", (path, call) -> create(path)),
                orElse(0L, "length(", (path, call) -> Files.size(path)),
                orElse(
                        0L,
                        "lastModified(",
                        (path, call) -> Files.getLastModifiedTime(path).toMillis()),
                orElse(
                        0L,
                        "getTotalSpace(",
                        (path, call) -> Files.getFileStore(path).getTotalSpace()),
                orElse(
                        0L,
                        "getFreeSpace(",
                        (path, call) -> Files.getFileStore(path).getUsableSpace()),
                orElse(
                        0L,
                        "getUsableSpace(",
                        (path, call) -> Files.getFileStore(path).getUsableSpace()),
                orElse(false, "delete(", (path, call) -> Files.deleteIfExists(path)),
                orElse(false, "mkdir(", (path, call) -> Files.createDirectory(path) != null),
                orElse(false, "renameTo(", FileNameHooks::rename),
                orElse(
                        false,
                        "setLastModified(",
                        (path, call) ->
                                Files.setLastModifiedTime(path, FileTime.fromMillis((long) call.argument(0))) != null),
                // The real file system returns the null for a failure, because it has no such folder.
                orElse(null, "normalizedList(", (path, call) -> list(path)),
                Hook.withThreads(
                        "java/io/File",
                        "createTempFile(Ljava/lang/String;Ljava/lang/String;Ljava/io/File;)",
                        FileNameHooks::createTemporary));
    }

    /** Returns the path on a simulated disk that a name stands for, or null. */
    static @Nullable Path resolve(ThreadScope threads, @Nullable Object name) {
        String text = name instanceof File file ? file.getPath() : String.valueOf(name);
        String posix = text.replace(File.separatorChar, '/');
        int start = posix.indexOf(MARK);
        if (start < 0) {
            return null;
        }
        String node = posix.substring(start + MARK.length()).split("/", 2)[0];
        Path folder = threads.nodes().folder(node);
        return folder == null ? null : folder.resolveSibling(posix.substring(start + MARK.length()));
    }

    private static @Nullable Object getPath(ThreadScope threads, Call call) {
        String[] more = (String[]) call.argument(1);
        return resolve(threads, more.length == 0 ? call.argument(0) : call.argument(0) + "/" + String.join("/", more));
    }

    private static Hook file(String method, Operation operation) {
        return Hook.withThreads("java/io/File", method, (threads, call) -> {
            Path path = resolve(threads, call.receiver());
            return path == null ? null : operation.apply(path, call);
        });
    }

    /** Most methods of {@link File} report an error through their result. */
    private static Hook orElse(@Nullable Object failure, String method, Operation operation) {
        return file(method, (path, call) -> {
            try {
                return operation.apply(path, call);
            } catch (IOException e) {
                return failure;
            }
        });
    }

    private static boolean create(Path path) throws IOException {
        try {
            Files.createFile(path);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    private static boolean rename(Path source, Call call) throws IOException {
        ThreadScope threads = ThreadScope.current();
        Path target = threads == null ? null : resolve(threads, call.argument(0));
        if (target == null || !target.getFileSystem().equals(source.getFileSystem())) {
            return false;
        }
        source.getFileSystem().provider().move(source, target, StandardCopyOption.ATOMIC_MOVE);
        return true;
    }

    private static String[] list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).toArray(String[]::new);
        }
    }

    private static @Nullable Object createTemporary(ThreadScope threads, Call call) throws IOException {
        Path folder = resolve(threads, call.argument(2));
        return folder == null
                ? null
                : Files.createTempFile(folder, (String) call.argument(0), (String) call.argument(1))
                        .toFile();
    }
}
