package dev.starling.internal.transfer.disk;

import dev.starling.internal.store.disk.FileTrees;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A folder that arrives as a zip file and is unpacked when it is complete. The zip file and the unpacked files are both
 * in {@code NAME.part}.
 */
public final class ZippedPart implements Store.Part {
    private static final int FILES_MAX = 1_000_000;
    /** Files may grow a little between being counted and being packed. */
    private static final long SIZE_TOLERANCE_BYTES = 16 << 20;

    private static final int BLOCK_BYTES = 256 << 10;

    private static final String ZIP = "received.zip";

    private final Path target;
    private final long contentBytes;
    private final FilePermissions modes;
    private final WorkingFiles working;
    private final Path packed;
    private final FileChannel zip;
    private final List<String> notes;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean complete;

    /**
     * Creates the working files.
     *
     * @param contentBytes the total size that the sender announced; unpacking fails if the files are much larger
     * @param notes the known differences from the sender's version
     */
    public ZippedPart(Path target, long zipBytes, long contentBytes, List<String> notes) throws IOException {
        this.target = target;
        this.contentBytes = contentBytes;
        this.notes = new ArrayList<>(notes);
        modes = FilePermissions.in(target.resolveSibling("."));
        Listing listing = Listing.file(ZIP, zipBytes, 0, 0);
        working = new WorkingFiles(target, listing, listing.pieceBytes());
        packed = working.data().resolve(ZIP);
        try {
            // The wormhole protocol cannot resume.
            FileTrees.delete(working.data());
            modes.createPrivateFolder(working.data());
            zip = FileChannel.open(
                    packed, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (IOException e) {
            working.close();
            throw e;
        }
    }

    @Override
    public BitSet present() {
        return new BitSet();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        ByteBuffer buffer = ByteBuffer.wrap(from, offset, length).slice();
        try {
            while (buffer.hasRemaining()) {
                zip.write(buffer, position + buffer.position());
            }
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(packed, e);
        }
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        try {
            SparseWrites.read(
                    zip, position, ByteBuffer.wrap(into, offset, length).slice());
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(packed, e);
        }
    }

    @Override
    public void markComplete(int piece) {
        // No later attempt could use the piece.
    }

    @Override
    public String finish() {
        complete = true;
        try {
            zip.close();
            Path unpacked = Files.createDirectory(working.data().resolve("unpacked"));
            try (FileSystem inside = FileSystems.newFileSystem(
                    packed,
                    Map.of(
                            "enablePosixFileAttributes",
                            true,
                            "defaultPermissions",
                            "---------",
                            "accessMode",
                            "readOnly"))) {
                unpack(inside.getPath("/"), unpacked);
            }
            working.publish(unpacked, target);
            return target.toString();
        } catch (IOException | ProviderNotFoundException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot unpack " + packed + ", which stays there: " + e.getMessage(),
                    e);
        }
    }

    private void unpack(Path from, Path into) throws IOException {
        List<Path> all;
        try (Stream<Path> walk = Files.walk(from)) {
            all = walk.skip(1).limit(FILES_MAX + 1L).sorted().toList();
        }
        if (all.size() > FILES_MAX) {
            throw new IOException("it has more than " + FILES_MAX + " files");
        }
        List<Listing.Entry> entries = new ArrayList<>();
        for (Path one : all) {
            PosixFileAttributes attributes = Files.readAttributes(one, PosixFileAttributes.class);
            int mode = FilePermissions.bits(attributes.permissions());
            // An entry that its owner could not read comes from a system without modes.
            entries.add(new Listing.Entry(
                    one.toString().substring(1), attributes.isDirectory(), 0, (mode & 0400) == 0 ? 0 : mode, 0));
        }
        LocalPaths layout = LocalPaths.in(into, new Listing("", true, entries), Map.of());
        notes.addAll(layout.renames());
        long left = contentBytes + contentBytes / 10 + SIZE_TOLERANCE_BYTES;
        for (int number = 0; number < all.size(); number++) {
            Listing.Entry entry = entries.get(number);
            Path to = layout.resolve(into, number);
            if (entry.folder()) {
                Files.createDirectory(to);
            } else {
                left = copy(all.get(number), to, left);
                Files.setLastModifiedTime(to, Files.getLastModifiedTime(all.get(number)));
                modes.applyToFile(to, entry.mode());
            }
        }
        // A change of a folder's mode can clear its setgid bit, so it comes after the contents.
        for (int number = 0; number < all.size(); number++) {
            if (entries.get(number).folder()) {
                modes.applyToFolder(
                        layout.resolve(into, number), entries.get(number).mode());
            }
        }
    }

    private static long copy(Path from, Path to, long room) throws IOException {
        long left = room;
        byte[] block = new byte[BLOCK_BYTES];
        try (InputStream in = Files.newInputStream(from);
                OutputStream out = Files.newOutputStream(to, StandardOpenOption.CREATE_NEW)) {
            for (int count = in.read(block); count >= 0; count = in.read(block)) {
                left -= count;
                if (left < 0) {
                    throw new IOException("its content is much larger than the sender announced");
                }
                out.write(block, 0, count);
            }
        }
        return left;
    }

    @Override
    public void reportChanges(Consumer<String> to) {
        notes.forEach(to);
    }

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        try (working) {
            zip.close();
            if (!complete) {
                FileTrees.delete(working.data());
            }
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(packed, e);
        }
    }
}
