package dev.starling.net.files;

import dev.starling.peer.PeerException;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A folder that comes as a zip file, which is opened when all of it is there. */
final class ZippedPart implements Store.Part {
    private static final int FILES_MAX = 1_000_000;
    /** Files may grow a little between being counted and being packed. */
    private static final long MORE_BYTES = 16 << 20;

    private static final int BLOCK_BYTES = 256 << 10;

    private final FolderPart zip;
    private final Path target;
    private final long contentBytes;

    /** @param contentBytes of all files, as the sender has said: what is more was not agreed on */
    ZippedPart(FolderPart zip, Path target, long contentBytes) {
        this.zip = zip;
        this.target = target;
        this.contentBytes = contentBytes;
    }

    @Override
    public BitSet present() {
        return new BitSet();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        zip.write(position, from, offset, length);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        zip.read(position, into, offset, length);
    }

    @Override
    public void has(int piece) {
        zip.has(piece);
    }

    @Override
    public String finish() {
        Path packed = Path.of(zip.finish());
        Path part = target.resolveSibling(target.getFileName() + DownloadFolder.PART);
        try {
            Files.createDirectories(part);
            try (FileSystem inside = FileSystems.newFileSystem(
                    packed, Map.of("enablePosixFileAttributes", true, "accessMode", "readOnly"))) {
                unpack(inside.getPath("/"), part);
            }
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(packed);
            return target.toString();
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot unpack " + packed + ", which stays there: " + e.getMessage(),
                    e);
        }
    }

    private void unpack(Path from, Path into) throws IOException {
        List<Path> all;
        try (Stream<Path> walk = Files.walk(from)) {
            all = walk.limit(FILES_MAX + 1L).toList();
        }
        if (all.size() > FILES_MAX) {
            throw new IOException("more than " + FILES_MAX + " files");
        }
        long left = contentBytes + contentBytes / 10 + MORE_BYTES;
        for (Path one : all) {
            String name = from.relativize(one).toString();
            if (name.isEmpty()) {
                continue;
            }
            Path to = into.resolve(SafeNames.path(name.endsWith("/") ? name.substring(0, name.length() - 1) : name));
            if (Files.isDirectory(one)) {
                Files.createDirectories(to);
            } else {
                Files.createDirectories(to.getParent());
                left = copy(one, to, left);
                dress(one, to);
            }
        }
    }

    private static long copy(Path from, Path to, long room) throws IOException {
        long left = room;
        byte[] block = new byte[BLOCK_BYTES];
        try (InputStream in = Files.newInputStream(from);
                OutputStream out = Files.newOutputStream(to)) {
            for (int count = in.read(block); count >= 0; count = in.read(block)) {
                left -= count;
                if (left < 0) {
                    throw new IOException("there is far more in it than the sender has said");
                }
                out.write(block, 0, count);
            }
        }
        return left;
    }

    /** What their owner may do with files, others may not do more; a file without any mode gets the usual one. */
    private static void dress(Path from, Path to) throws IOException {
        if (to.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(from);
            if (permissions.contains(PosixFilePermission.OWNER_READ)) {
                Files.setPosixFilePermissions(to, permissions);
            }
        }
        Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
    }

    @Override
    public void close() {
        zip.close();
    }
}
