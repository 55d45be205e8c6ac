package dev.starling.internal.torrent.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.metainfo.PieceHash;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Completes in place the files that another program has begun. A piece stays in memory until it is verified, and is then written only if
 * that changes nothing but zeros and missing bytes. A file is not written to at all until some of its data has matched the torrent, so a user's file that only has the same name stays as it is.
 */
public final class PartialDownloadStore implements Store.Part {
    /** A piece with this many zeros in a row may be unfinished. */
    private static final int GAP_BYTES = 16;

    private static final int MARKER_HASH_BYTES = 8;

    private final Metainfo torrent;
    private final Path target;
    private final Listing listing;
    private final List<Path> paths;
    /** The entries that are files or folders. */
    private final int[] stored;

    private final PieceMap map;
    private final TorrentListing files;
    private final BitSet valid = new BitSet();
    private final Map<Integer, byte[]> unverified = new ConcurrentHashMap<>();
    /** Entries whose files have data, none of which has matched the torrent yet. */
    private final BitSet unproven = new BitSet();
    /** Verified pieces that belong to an unproven file. They wait in {@link #scratch}. */
    private final Set<Integer> deferred = ConcurrentHashMap.newKeySet();

    private final ScratchFile scratch = new ScratchFile();

    /**
     * Wraps the existing files.
     *
     * @param paths the path of each entry of the listing, including links
     */
    public PartialDownloadStore(Metainfo torrent, Path target, TorrentListing files, List<Path> paths) {
        this.torrent = torrent;
        this.target = target;
        listing = files.listing();
        this.files = files;
        stored = IntStream.range(0, paths.size())
                .filter(entry -> !files.isLink(listing.entries().get(entry)))
                .toArray();
        this.paths = paths;
        map = new PieceMap(torrent);
    }

    /** Returns whether a sync has failed, a file is missing or short, or an invalid piece has a gap. Pieces without a gap are not hashed. */
    public boolean isUnfinished() {
        if (Files.exists(syncMarker())) {
            return true;
        }
        for (int entry : stored) {
            if (size(entry) < listing.entries().get(entry).bytes()) {
                return true;
            }
        }
        for (int piece = 0; piece < torrent.pieces(); piece++) {
            byte[] bytes = onDisk(piece);
            if (hasGap(bytes) && !isValid(piece, bytes)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Finds the valid pieces.
     *
     * @throws PeerException with STORAGE unless the files look like an unfinished download of this torrent
     */
    public void examine() {
        for (int entry : stored) {
            Listing.Entry expected = listing.entries().get(entry);
            if (!expected.folder() && size(entry) > expected.bytes()) {
                throw refusal(paths.get(entry) + " has " + size(entry) + " bytes, but the torrent's file has "
                        + expected.bytes());
            }
            refuseLinks(paths.get(entry));
        }
        int foreign = 0;
        BitSet proven = new BitSet();
        for (int piece = 0; piece < torrent.pieces(); piece++) {
            byte[] bytes = onDisk(piece);
            int[] withData = entriesWithData(piece, bytes);
            if (!isValid(piece, bytes)) {
                foreign += hasGap(bytes) ? 0 : 1;
                Arrays.stream(withData).forEach(unproven::set);
            } else if (withData.length > 0) {
                // A piece of zeros proves nothing, and its file may not exist yet.
                valid.set(piece);
                Arrays.stream(withData).forEach(proven::set);
            }
        }
        unproven.andNot(proven);
        if (foreign > 0 || valid.isEmpty()) {
            throw refusal(target + " exists, and " + FileMessages.mismatch(torrent, valid));
        }
    }

    private int[] entriesWithData(int piece, byte[] bytes) {
        return map.ofPiece(piece).stream()
                .filter(span -> IntStream.range(0, span.length()).anyMatch(i -> bytes[span.offset() + i] != 0))
                .mapToInt(PieceMap.Span::entry)
                .toArray();
    }

    private void refuseLinks(Path file) {
        for (Path at = file; at != null && at.startsWith(target); at = at.getParent()) {
            if (Files.isSymbolicLink(at)) {
                throw Subcode.UNUSABLE_TARGET.exception(
                        PeerException.Code.STORAGE,
                        at + " is a symbolic link, and nothing is written through one; remove the link, or "
                                + FileMessages.OTHER_PATH);
            }
        }
    }

    private static PeerException refusal(String reason) {
        return Subcode.UNUSABLE_TARGET.exception(PeerException.Code.STORAGE, reason + FileMessages.ELSEWHERE);
    }

    private static PeerException failure(String verb, Path file, IOException e) {
        return new PeerException(FileProblems.code(e), "cannot " + verb + " " + file + ": " + FileProblems.text(e), e);
    }

    /** Returns -1 for a missing file. */
    private long size(int entry) {
        try {
            return Files.size(paths.get(entry));
        } catch (NoSuchFileException e) {
            return -1;
        } catch (IOException e) {
            throw failure("read", paths.get(entry), e);
        }
    }

    private static boolean hasGap(byte[] piece) {
        int zeros = 0;
        for (int i = 0; i < piece.length && zeros < GAP_BYTES; i++) {
            zeros = piece[i] == 0 ? zeros + 1 : 0;
        }
        return zeros > 0 || piece[0] == 0;
    }

    private boolean isValid(int piece, byte[] bytes) {
        PieceHash hash = torrent.hashOf(piece);
        hash.update(bytes, 0, bytes.length);
        return torrent.isPiece(piece, hash.end().backingArray());
    }

    private byte[] onDisk(int piece) {
        byte[] bytes = new byte[torrent.bytesOf(piece)];
        map.ofPiece(piece).forEach(span -> readSpan(span, bytes, 0));
        return bytes;
    }

    private void readSpan(PieceMap.Span span, byte[] into, int offset) {
        int begin = offset + span.offset();
        try (FileChannel file = FileChannel.open(paths.get(span.entry()))) {
            readOrZeros(file, span.inFile(), into, begin, span.length());
        } catch (NoSuchFileException e) {
            Arrays.fill(into, begin, begin + span.length(), (byte) 0);
        } catch (IOException e) {
            throw failure("read", paths.get(span.entry()), e);
        }
    }

    /** Reads a range; what lies beyond the end of the file is read as zeros. */
    static void readOrZeros(FileChannel file, long position, byte[] into, int offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(into, offset, length).slice();
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                Arrays.fill(into, offset + buffer.position(), offset + length, (byte) 0);
                return;
            }
        }
    }

    @Override
    public BitSet present() {
        return (BitSet) valid.clone();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        for (int done = 0; done < length; ) {
            long at = map.torrentPosition(position + done);
            int piece = (int) (at / torrent.pieceBytes());
            int inPiece = (int) (at % torrent.pieceBytes());
            byte[] bytes = unverified.computeIfAbsent(piece, number -> new byte[torrent.bytesOf(number)]);
            int count = Math.min(length - done, bytes.length - inPiece);
            System.arraycopy(from, offset + done, bytes, inPiece, count);
            done += count;
        }
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        if (length == 0) {
            return;
        }
        // A torrent reads within one piece at a time, and never across padding.
        long at = map.torrentPosition(position);
        int piece = (int) (at / torrent.pieceBytes());
        byte[] bytes = unverified.get(piece);
        if (bytes != null) {
            System.arraycopy(bytes, (int) (at % torrent.pieceBytes()), into, offset, length);
        } else if (deferred.contains(piece)) {
            scratch.read(at, into, offset, length);
        } else {
            map.ofStore(position, length).forEach(span -> readSpan(span, into, offset));
        }
    }

    @Override
    public void markComplete(int piece) {
        byte[] bytes = unverified.remove(piece);
        if (bytes == null) {
            return;
        }
        byte[] existing = onDisk(piece);
        List<PieceMap.Span> spans = map.ofPiece(piece);
        for (PieceMap.Span span : spans) {
            for (int i = span.offset(); i < span.offset() + span.length(); i++) {
                if (existing[i] != 0 && existing[i] != bytes[i]) {
                    throw refusal(paths.get(span.entry()) + " has other contents than the torrent's file");
                }
            }
        }
        int unprovenBefore = unproven.cardinality();
        Arrays.stream(entriesWithData(piece, existing)).forEach(unproven::clear);
        if (mayWrite(piece)) {
            writePiece(piece, bytes);
        } else {
            scratch.write((long) piece * torrent.pieceBytes(), bytes, 0, bytes.length);
            deferred.add(piece);
        }
        if (unproven.cardinality() < unprovenBefore) {
            writeDeferred();
        }
    }

    private boolean mayWrite(int piece) {
        return map.ofPiece(piece).stream().noneMatch(span -> unproven.get(span.entry()));
    }

    private void writeDeferred() {
        for (int piece : deferred.stream().filter(this::mayWrite).toList()) {
            byte[] bytes = new byte[torrent.bytesOf(piece)];
            scratch.read((long) piece * torrent.pieceBytes(), bytes, 0, bytes.length);
            writePiece(piece, bytes);
            deferred.remove(piece);
        }
    }

    private void writePiece(int piece, byte[] bytes) {
        for (PieceMap.Span span : map.ofPiece(piece)) {
            writeFile(
                    paths.get(span.entry()),
                    span.inFile(),
                    ByteBuffer.wrap(bytes, span.offset(), span.length()).slice());
        }
    }

    private void writeFile(Path path, long position, ByteBuffer bytes) {
        try {
            Files.createDirectories(Objects.requireNonNull(path.toAbsolutePath().getParent()));
            try (FileChannel file =
                    FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.CREATE, NOFOLLOW_LINKS)) {
                while (bytes.hasRemaining()) {
                    file.write(bytes, position + bytes.position());
                }
            }
        } catch (IOException e) {
            throw failure("write", path, e);
        }
    }

    @Override
    public void reportChanges(Consumer<String> to) {
        to.accept(
                "the existing " + target + " was completed in place; no links were created and no permissions changed");
    }

    @Override
    public List<String> unsavedEntries() {
        return IntStream.range(0, paths.size())
                .filter(entry -> files.isLink(listing.entries().get(entry))
                        && !Files.exists(paths.get(entry), LinkOption.NOFOLLOW_LINKS))
                .mapToObj(entry -> "the link \"" + listing.entries().get(entry).path()
                        + "\" (no link is created in an existing folder)")
                .toList();
    }

    /** Creates empty files and folders, and restores zeros at the end of a file that a valid piece did not need. */
    @Override
    public String finish() {
        for (int entry : stored) {
            Listing.Entry expected = listing.entries().get(entry);
            if (expected.folder()) {
                try {
                    Files.createDirectories(paths.get(entry));
                } catch (IOException e) {
                    throw failure("create", paths.get(entry), e);
                }
            } else if (size(entry) < expected.bytes()) {
                int last = expected.bytes() == 0 ? 0 : 1;
                writeFile(paths.get(entry), expected.bytes() - last, ByteBuffer.allocate(last));
            }
        }
        sync();
        return target.toString();
    }

    /** Syncs the torrent's files and their folders, but not the user's other files in them. */
    private void sync() {
        Set<Path> all = new LinkedHashSet<>();
        for (int entry : stored) {
            for (Path at = paths.get(entry); at != null && at.startsWith(target); at = at.getParent()) {
                all.add(at);
            }
        }
        try {
            beginSync();
            FileSync.all(all);
            Files.deleteIfExists(syncMarker());
        } catch (IOException e) {
            throw failure("write", target, e);
        }
    }

    /** The marker outlasts a sync that fails or is interrupted, after which only writing the data again lets it reach the disk. */
    private void beginSync() throws IOException {
        try {
            Files.createFile(syncMarker());
        } catch (FileAlreadyExistsException begunBefore) {
            for (int entry : stored) {
                if (!listing.entries().get(entry).folder()) {
                    FileSync.rewrite(paths.get(entry));
                }
            }
        } catch (AccessDeniedException readOnlyParent) {
            // The files themselves can still be synced.
        }
    }

    private Path syncMarker() {
        byte[] hash =
                Hashes.sha256(Bytes.utf8(String.valueOf(target.getFileName())).toArray());
        return target.resolveSibling(
                ".starling-syncing-" + Bytes.of(hash, 0, MARKER_HASH_BYTES).hex());
    }

    @Override
    public void close() {
        unverified.clear();
        scratch.close();
    }
}
