package dev.starling.internal.transfer.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The exclusive claim on the two names that a download uses until it is complete. {@code NAME.part} holds the data. The record
 * {@code NAME.part.has} holds a hash of the listing and four bytes for each complete piece. A file with either name that Starling did not
 * create is never changed.
 */
public final class WorkingFiles implements Closeable {
    private static final String PART = ".part";
    private static final String RECORD = ".part.has";
    /** Stands in the record in the place of a piece once an attempt has begun to sync the result, which may have failed. */
    private static final int SYNC_BEGUN = -1;

    private static final int HEAD_BYTES = 32;
    private static final int RECORD_BYTES_MAX = 1 << 30;
    private static final int PLAUSIBLE_PIECES = 1 << 24;

    private final Path part;
    private final Path record;
    private final LockedFile lock;
    private final FileChannel channel;
    private final BitSet present = new BitSet();
    private final BitSet added = new BitSet();
    private final boolean resumed;
    private boolean syncBegun;

    /**
     * Claims the working files of a target, and reads the record if an earlier attempt at the same listing left one.
     *
     * @throws PeerException with STORAGE if a name is taken by another program or another download
     */
    public WorkingFiles(Path target, Listing listing, int pieceBytes) throws IOException {
        part = part(target);
        record = record(target);
        boolean recorded = FileTrees.exists(record);
        // Browsers also use the suffix ".part".
        if (Files.isSymbolicLink(part) || (FileTrees.exists(part) && !recorded)) {
            throw foreign(part);
        }
        if (recorded && !Files.isRegularFile(record, NOFOLLOW_LINKS)) {
            throw foreign(record);
        }
        lock = claim(target);
        channel = lock.channel();
        try {
            resumed = resume(listing, pieceBytes);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Deletes what an unfinished download has left, and returns whether there was anything.
     *
     * @throws PeerException with STORAGE if a name is taken by another program or a running download
     */
    public static boolean discard(Path target) throws IOException {
        Path record = record(target);
        if (!Files.isRegularFile(record, NOFOLLOW_LINKS)) {
            return false;
        }
        try (LockedFile lock = claim(target)) {
            ByteBuffer all = read(lock.channel());
            boolean begun = FileTrees.exists(part(target));
            if (!isRecord(all) && (begun || all.limit() >= HEAD_BYTES)) {
                throw foreign(record);
            }
            FileTrees.delete(part(target));
            syncParent(record);
            Files.delete(record);
        }
        return true;
    }

    /** Two downloads into the same files would undo each other's work. */
    private static LockedFile claim(Path target) throws IOException {
        return LockedFile.tryLock(record(target), LockedFile.Option.BEST_EFFORT, NOFOLLOW_LINKS)
                .orElseThrow(
                        () -> new PeerException(
                                PeerException.Code.STORAGE,
                                part(target)
                                        + " is being written by another program; wait for it to finish, or save somewhere else"));
    }

    /** Reads a record through the channel of its lock, because closing a second channel would release that. */
    private static ByteBuffer read(FileChannel channel) throws IOException {
        ByteBuffer all = ByteBuffer.allocate((int) Math.min(channel.size(), RECORD_BYTES_MAX));
        while (all.hasRemaining() && channel.read(all) >= 0) {
            // Reads until the buffer is full.
        }
        return all.flip();
    }

    public static Path part(Path target) {
        return sibling(target, PART);
    }

    private static Path record(Path target) {
        return sibling(target, RECORD);
    }

    private static Path sibling(Path target, String suffix) {
        String name = String.valueOf(target.getFileName());
        return target.resolveSibling(SafeNames.workingName(name, SafeNames.LENGTH_MAX - RECORD.length()) + suffix);
    }

    /** Throws {@code STORAGE} if the target of a download exists, or if its folder does not. */
    public static void checkTarget(Path folder, Path target) {
        if (Files.exists(target, NOFOLLOW_LINKS)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    target + " exists, and is not replaced; move it, or save under another name");
        }
        if (!Files.exists(folder.toAbsolutePath())) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "there is no folder " + folder + "; create it, or save somewhere else");
        }
    }

    /** Returns the exception for a file of a download that cannot be written. */
    public static PeerException cannotWrite(Path path, IOException e) {
        return new PeerException(FileProblems.code(e), "cannot write " + path + ": " + FileProblems.text(e), e);
    }

    private static PeerException foreign(Path path) {
        return new PeerException(
                PeerException.Code.STORAGE,
                path + " exists but is not a partial download of Starling, and is not replaced; move it, or"
                        + " save somewhere else");
    }

    /** Returns whether an earlier attempt is continued; otherwise starts a new record. */
    private boolean resume(Listing listing, int pieceBytes) throws IOException {
        ByteBuffer all = read(channel);
        byte[] shape = listingHash(listing, pieceBytes);
        boolean same = all.limit() >= HEAD_BYTES && all.slice(0, HEAD_BYTES).equals(ByteBuffer.wrap(shape));
        boolean begun = FileTrees.exists(part);
        if (same && begun) {
            // Padding adds at most one piece for each file.
            long pieces = Math.ceilDiv(listing.bytes(), pieceBytes)
                    + listing.entries().size();
            all.position(HEAD_BYTES);
            while (all.remaining() >= Integer.BYTES) {
                int piece = all.getInt();
                if (piece >= 0 && piece < pieces) {
                    present.set(piece);
                }
                syncBegun |= piece == SYNC_BEGUN;
            }
            channel.position(all.position());
            return true;
        }
        // A crash or a full disk can leave an incomplete head, but only before the part exists.
        boolean incomplete = !begun && all.mismatch(ByteBuffer.wrap(shape)) == all.limit();
        if (!same && !incomplete && !isRecord(all)) {
            throw foreign(begun ? part : record);
        }
        if (begun && all.limit() > HEAD_BYTES) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    part + " belongs to another download or another version, and is not replaced; remove it, or save"
                            + " somewhere else");
        }
        FileTrees.delete(part);
        // After a power cut, a part without a complete head would count as another program's file.
        syncParent(record);
        channel.truncate(0);
        append(ByteBuffer.wrap(shape));
        channel.force(true);
        return false;
    }

    /** The format has no magic number. A record is recognized by a head that looks like a hash, followed by small numbers. */
    private static boolean isRecord(ByteBuffer all) {
        return all.limit() >= HEAD_BYTES
                && all.limit() % Integer.BYTES == 0
                && IntStream.range(0, HEAD_BYTES).anyMatch(at -> all.get(at) < 0)
                && IntStream.range(0, HEAD_BYTES).map(all::get).distinct().count() >= HEAD_BYTES / 2
                && IntStream.range(HEAD_BYTES / Integer.BYTES, all.limit() / Integer.BYTES)
                        .map(index -> all.getInt(index * Integer.BYTES))
                        .allMatch(piece -> piece >= SYNC_BEGUN && piece < PLAUSIBLE_PIECES);
    }

    /** Pieces keep their positions as long as this hash stays the same. */
    private static byte[] listingHash(Listing listing, int pieceBytes) {
        StringBuilder shape = new StringBuilder();
        if (pieceBytes != listing.pieceBytes()) {
            shape.append(pieceBytes).append('\n');
        }
        for (Listing.Entry entry : listing.entries()) {
            shape.append(entry.path()).append('\0').append(entry.bytes()).append('\n');
        }
        return Hashes.sha256(shape.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether either working name of a target is in use. */
    public static boolean exist(Path target) {
        return Files.exists(record(target), NOFOLLOW_LINKS) || Files.exists(part(target), NOFOLLOW_LINKS);
    }

    /** Returns whether the working files of a target belong to an attempt at this listing. */
    public static boolean belongTo(Path target, Listing listing, int pieceBytes) {
        if (!Files.isRegularFile(record(target), NOFOLLOW_LINKS)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(record(target))) {
            return Arrays.equals(in.readNBytes(HEAD_BYTES), listingHash(listing, pieceBytes));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Checks that the target does not exist.
     *
     * @throws PeerException with STORAGE if something has taken the target's name since the download began
     */
    static void checkVacant(Path target) throws IOException {
        if (FileTrees.exists(target)) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    target + " was created during the download, and is not"
                            + " replaced; move it, and run the command again");
        }
    }

    public Path data() {
        return part;
    }

    public boolean isResumed() {
        return resumed;
    }

    /** Returns the pieces that earlier attempts recorded. */
    public BitSet present() {
        return (BitSet) present.clone();
    }

    /** Records a piece. Each is recorded once, so a sender that repeats pieces cannot make the record grow. */
    public synchronized void add(int piece) {
        if (present.get(piece) || added.get(piece)) {
            return;
        }
        try {
            append(ByteBuffer.allocate(Integer.BYTES).putInt(piece).flip());
            added.set(piece);
        } catch (IOException e) {
            throw cannotWrite(record, e);
        }
    }

    private void append(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Moves the result, which is the part or lies in it, durably to the target, and removes the working files. */
    public void publish(Path result, Path target) throws IOException {
        if (syncBegun) {
            FileSync.rewrite(result);
        } else {
            append(ByteBuffer.allocate(Integer.BYTES).putInt(SYNC_BEGUN).flip());
        }
        // Otherwise the rename could reach the disk before the data.
        FileSync.tree(result);
        checkVacant(target);
        Renames.toUnusedName(result, target);
        FileTrees.delete(part);
        close();
        syncParent(target);
    }

    private static void syncParent(Path file) throws IOException {
        FileSync.folder(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    /** Releases the claim. The record stays only if there is a part. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (channel.isOpen() && !FileTrees.exists(part)) {
                // Otherwise a power cut could bring the part back without its record, as another program's file.
                syncParent(part);
                Files.deleteIfExists(record);
            }
        }
    }
}
