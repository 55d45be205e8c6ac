package dev.starling.internal.torrent.client;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** Creates the metainfo of a version 1 torrent from files. Thread-safe. */
public final class TorrentMaker {
    private static final int PIECE_BYTES_MIN = 16 << 10;
    private static final int PIECE_BYTES_MAX = 16 << 20;
    /** The target piece count. More pieces enlarge the torrent file, and fewer take longer to be passed on. */
    private static final int PIECES_WANTED = 1_500;

    private static final int READ_BYTES = 1 << 20;

    private TorrentMaker() {}

    /** Returns a suitable piece length for content of this size. */
    public static int pieceBytes(long bytes) {
        int piece = PIECE_BYTES_MIN;
        while (piece < PIECE_BYTES_MAX && bytes / piece > PIECES_WANTED) {
            piece *= 2;
        }
        return piece;
    }

    /**
     * Hashes the {@linkplain Contents#published published} files and returns the metainfo. It blocks while it reads.
     *
     * @param pieceBytes a power of two of at least 16 KiB, as other clients require
     * @param secret whether the torrent is private (BEP 27)
     * @param progress receives the number of bytes read so far
     * @throws PeerException with STORAGE if a file cannot be read or changes meanwhile, or if the contents have omissions
     */
    public static Metainfo make(
            Contents all, int pieceBytes, List<List<String>> trackers, boolean secret, LongConsumer progress) {
        Contents contents = all.published();
        if (!contents.omissions().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the torrent would lack " + contents.omissions().getFirst()
                            + "; remove that entry, or pass Contents.acceptOmissions()");
        }
        Listing listing = contents.listing();
        if (listing.bytes() == 0) {
            throw new IllegalArgumentException("cannot create a torrent from \"" + listing.name() + "\": "
                    + (listing.folder() ? "the folder has no file with any data" : "the file is empty")
                    + "; a torrent needs at least one byte of content");
        }
        Map<String, byte[]> info = new TreeMap<>();
        info.put("name", Bencode.text(listing.name()));
        info.put("piece length", Bencode.number(pieceBytes));
        info.put("pieces", Bencode.bytes(hashes(contents, pieceBytes, progress)));
        contents.changed().ifPresent(what -> {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "a file changed while it was being read: " + what
                            + "; create the torrent again when the files no longer change");
        });
        if (secret) {
            info.put("private", Bencode.number(1));
        }
        if (listing.folder()) {
            List<byte[]> files = new ArrayList<>();
            for (Listing.Entry entry : listing.entries()) {
                if (!entry.folder()) {
                    files.add(Bencode.table(Map.of(
                            "length",
                            Bencode.number(entry.bytes()),
                            "path",
                            Bencode.list(Arrays.stream(entry.path().split("/"))
                                    .map(Bencode::text)
                                    .toList()))));
                }
            }
            info.put("files", Bencode.list(files));
        } else {
            info.put("length", Bencode.number(listing.bytes()));
        }
        return Metainfo.ofInfo(Bytes.wrap(Bencode.table(info)), trackers);
    }

    private static Bytes hashes(Contents contents, int pieceBytes, LongConsumer progress) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Hashes.Running hash = Hashes.Running.sha1();
        byte[] block = new byte[Math.min(READ_BYTES, pieceBytes)];
        long bytes = contents.listing().bytes();
        int ofPiece = 0;
        for (long at = 0; at < bytes; ) {
            int count = (int) Math.min(block.length, bytes - at);
            contents.read(at, block, 0, count);
            hash.update(block, 0, count);
            at += count;
            ofPiece += count;
            if (ofPiece == pieceBytes || at == bytes) {
                all.writeBytes(hash.digest().backingArray());
                ofPiece = 0;
            }
            progress.accept(at);
        }
        return Bytes.wrap(all.toByteArray());
    }
}
