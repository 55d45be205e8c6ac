package dev.starling.net.files;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is there of a file or a folder, and a record of the pieces that are whole: what the listing looks like, then four bytes for each piece. */
final class FolderPart implements Store.Part {
    private static final int HEAD_BYTES = 32;
    private static final int OWNER = 0700;
    private static final int RECORD_BYTES_MAX = 1 << 30;

    private final Path target;
    private final int pieceBytes;
    private final Path record;
    private final Listing listing;
    private final Row row;
    /** Whoever reads does not see the files on their way to their last place. */
    private final ReadWriteLock place = new ReentrantReadWriteLock();

    private Path part;
    private OpenChannels files =
            new OpenChannels(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE));
    private final BitSet present = new BitSet();
    private final FileChannel pieces;
    private final boolean resumed;
    /** Once it has its place: whoever changes it then changes what others get. */
    private @Nullable Unchanged unchanged;

    private FolderPart(Path target, Path part, Path record, Listing listing, int pieceBytes) throws IOException {
        this.target = target;
        this.part = part;
        this.record = record;
        this.listing = listing;
        this.pieceBytes = pieceBytes;
        row = new Row(listing);
        pieces = FileChannel.open(record, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            alone();
            resumed = isKnown();
            if (!resumed) {
                if (Files.exists(part) && pieces.size() > HEAD_BYTES) {
                    throw new PeerException(
                            PeerException.Code.STORAGE,
                            part
                                    + " is of another download, or of another version, and is not replaced; remove it, or save somewhere else");
                }
                delete(part);
                pieces.truncate(0).write(ByteBuffer.wrap(shape(listing, pieceBytes)));
            }
            makeFolders();
        } catch (IOException | RuntimeException e) {
            pieces.close();
            throw e;
        }
    }

    /** Two that write into the same files at once would undo each other's work. */
    private void alone() throws IOException {
        FileLock lock;
        try {
            lock = pieces.tryLock();
        } catch (OverlappingFileLockException ofThisProgram) {
            lock = null;
        } catch (IOException noLocksHere) {
            // Some networks' file systems have none.
            return;
        }
        if (lock == null) {
            throw new PeerException(PeerException.Code.STORAGE, part + " is being written by another program");
        }
    }

    private void makeFolders() throws IOException {
        if (listing.folder()) {
            Files.createDirectories(part);
            for (Listing.Entry entry : listing.entries()) {
                Path path = part.resolve(SafeNames.path(entry.path()));
                Files.createDirectories(entry.folder() ? path : path.getParent());
            }
        }
    }

    static FolderPart open(Path folder, String name, Listing listing, int pieceBytes) throws IOException {
        Path part = folder.resolve(name + DownloadFolder.PART);
        Path record = folder.resolve(name + DownloadFolder.PART + ".has");
        // Browsers name their parts as we do.
        if (Files.exists(part, LinkOption.NOFOLLOW_LINKS) && !Files.exists(record)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    part + " was not left by Starling, and is not replaced; move it, or save somewhere else");
        }
        return new FolderPart(folder.resolve(name), part, record, listing, pieceBytes);
    }

    /** Pieces have the same places as long as this is the same. */
    private static byte[] shape(Listing listing, int pieceBytes) {
        StringBuilder shape = new StringBuilder();
        if (pieceBytes != listing.pieceBytes()) {
            shape.append(pieceBytes).append('\n');
        }
        listing.entries()
                .forEach(entry -> shape.append(entry.path())
                        .append('\0')
                        .append(entry.bytes())
                        .append('\n'));
        return Hashes.sha256(shape.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Whether something has the names that are needed here, and was not left by an attempt at the same. */
    static boolean inTheWay(Path folder, String name, Listing listing) {
        Path record = folder.resolve(name + DownloadFolder.PART + ".has");
        if (!Files.exists(record)) {
            return Files.exists(folder.resolve(name + DownloadFolder.PART));
        }
        try (InputStream in = Files.newInputStream(record)) {
            return !Arrays.equals(in.readNBytes(HEAD_BYTES), shape(listing, listing.pieceBytes()));
        } catch (IOException unknown) {
            return true;
        }
    }

    /** Whether an attempt at the same has left something; what it has written is added to from now on. */
    private boolean isKnown() throws IOException {
        if (!Files.exists(part)) {
            return false;
        }
        // By this channel: the lock would be gone with another one that is closed.
        ByteBuffer all = ByteBuffer.allocate((int) Math.min(pieces.size(), RECORD_BYTES_MAX));
        while (all.hasRemaining() && pieces.read(all) >= 0) {
            // Until it is full.
        }
        all.flip();
        if (all.remaining() < HEAD_BYTES) {
            return false;
        }
        byte[] head = new byte[HEAD_BYTES];
        all.get(head);
        if (!Bytes.wrap(head).equals(Bytes.wrap(shape(listing, pieceBytes)))) {
            return false;
        }
        // Padding makes at most one more of each file.
        long most =
                Math.ceilDiv(listing.bytes(), pieceBytes) + listing.entries().size();
        while (all.remaining() >= Integer.BYTES) {
            int piece = all.getInt();
            if (piece >= 0 && piece < most) {
                present.set(piece);
            }
        }
        pieces.position(all.position());
        return true;
    }

    private static void delete(Path part) throws IOException {
        if (!Files.exists(part)) {
            return;
        }
        List<Path> all;
        try (Stream<Path> walk = Files.walk(part)) {
            all = walk.toList();
        }
        for (Path one : all.reversed()) {
            Files.delete(one);
        }
    }

    private Path file(Listing.Entry entry) {
        return listing.folder() ? part.resolve(entry.path()) : part;
    }

    @Override
    public BitSet present() {
        return (BitSet) present.clone();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        write(position, ByteBuffer.wrap(from, offset, length));
    }

    @Override
    public void write(long position, ByteBuffer from) {
        row.of(position, from.remaining(), (file, at, first, count) -> {
            Path path = file(file);
            try {
                files.use(path, channel -> {
                    ByteBuffer buffer = from.slice(from.position() + first, count);
                    while (buffer.hasRemaining()) {
                        channel.write(buffer, at + count - buffer.remaining());
                    }
                });
            } catch (IOException e) {
                throw DownloadFolder.cannotWrite(path, e);
            }
        });
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        read(position, ByteBuffer.wrap(into, offset, length));
    }

    @Override
    public void read(long position, ByteBuffer into) {
        place.readLock().lock();
        try {
            readNow(position, into);
        } finally {
            place.readLock().unlock();
        }
    }

    private void readNow(long position, ByteBuffer into) {
        row.of(position, into.remaining(), (file, at, first, count) -> {
            Path path = file(file);
            if (unchanged != null) {
                unchanged.check(path);
            }
            try {
                files.use(path, channel -> {
                    ByteBuffer buffer = into.slice(into.position() + first, count);
                    // What is missing counts as wrong, not as a fault.
                    while (buffer.hasRemaining() && channel.read(buffer, at + count - buffer.remaining()) >= 0) {
                        // Until it is full.
                    }
                });
            } catch (IOException e) {
                throw DownloadFolder.cannotWrite(path, e);
            }
        });
    }

    @Override
    public void has(int piece) {
        try {
            synchronized (pieces) {
                pieces.write(ByteBuffer.allocate(Integer.BYTES).putInt(piece).flip());
            }
        } catch (IOException e) {
            throw DownloadFolder.cannotWrite(record, e);
        }
    }

    @Override
    public String finish() {
        place.writeLock().lock();
        try {
            for (Listing.Entry entry : listing.entries()) {
                if (!entry.folder() && (entry.bytes() == 0 || resumed)) {
                    files.use(file(entry), channel -> {
                        // What an earlier attempt has lost at a file's end was read as zeros, and may have been right.
                        if (channel.size() < entry.bytes()) {
                            channel.write(ByteBuffer.allocate(1), entry.bytes() - 1);
                        }
                        // No piece checks what was added behind it meanwhile.
                        channel.truncate(entry.bytes());
                    });
                }
            }
            files.close();
            pieces.close();
            // Before any file is read-only: another attempt opens them for writing.
            checkVacant();
            // Folders last, and from within: writing into them changes their times, and may be forbidden afterwards.
            for (Listing.Entry entry : listing.entries().reversed()) {
                dress(file(entry), entry);
            }
            checkVacant();
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            Files.deleteIfExists(record);
            part = target;
            files = new OpenChannels(Set.of(StandardOpenOption.READ));
            unchanged = new Unchanged(
                    listing.entries().stream()
                            .filter(entry -> !entry.folder())
                            .map(this::file)
                            .toList(),
                    System::nanoTime);
            return target.toString();
        } catch (IOException e) {
            throw DownloadFolder.cannotWrite(target, e);
        } finally {
            place.writeLock().unlock();
        }
    }

    private void checkVacant() {
        if (Files.exists(target)) {
            throw new PeerException(
                    PeerException.Code.STORAGE, target + " has come to be meanwhile, and is not replaced");
        }
    }

    private static void dress(Path file, Listing.Entry entry) throws IOException {
        if (entry.mode() != 0
                && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            int mode = entry.folder() ? entry.mode() | OWNER : entry.mode();
            Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
            for (PosixFilePermission one : PosixFilePermission.values()) {
                if ((mode & 0400 >> one.ordinal()) != 0) {
                    permissions.add(one);
                }
            }
            Files.setPosixFilePermissions(file, permissions);
        }
        if (entry.modifiedMs() > 0) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(entry.modifiedMs()));
        }
    }

    @Override
    public void close() {
        try {
            files.close();
            if (pieces.isOpen() && !Files.exists(part)) {
                // Nothing has come.
                Files.deleteIfExists(record);
            }
            pieces.close();
        } catch (IOException e) {
            throw DownloadFolder.cannotWrite(part, e);
        }
    }
}
