package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.libp2p.kad.Left;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.peer.ProtocolStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes the values and provider records that this node stores for others as persistent records: {@code {1 message, 2
 * sender, 3 time, 4 sender's IP address}}. An entry that is too long for one record is split into pieces: {@code {5
 * entry id, 6 index, 7 count, 8 bytes}}.
 */
final class StoredRecordCodec {
    private static final int PEER_ID_BYTES_MAX = 64;
    private static final int IP_BYTES_MAX = 16;
    private static final int ENTRY_ID_BYTES = 8;
    /** The payload size of a piece, which leaves room for the piece's header fields. */
    private static final int PIECE_BYTES = ProtocolStore.RECORD_BYTES_MAX - 64;

    private static final int PIECES_MAX = 8;

    private record Piece(Bytes entryId, long number, long count, Bytes bytes) {}

    private StoredRecordCodec() {}

    /** Encodes one entry. Returns an empty list if it is larger than any valid message. */
    static List<Bytes> write(Left record) {
        ProtoWriter out = new ProtoWriter()
                .bytes(1, KadCodec.encode(record.what()))
                .bytes(2, record.from().bytes())
                .varint(3, record.epochMs());
        record.seenAt().ifPresent(ip -> out.bytes(4, ip.toArray()));
        Bytes whole = out.toBytes();
        if (whole.length() <= ProtocolStore.RECORD_BYTES_MAX) {
            return List.of(whole);
        }
        int count = Math.ceilDiv(whole.length(), PIECE_BYTES);
        if (count > PIECES_MAX) {
            return List.of();
        }
        byte[] name = Hashes.sha256(whole.backingArray());
        List<Bytes> pieces = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int begin = i * PIECE_BYTES;
            pieces.add(new ProtoWriter()
                    .bytes(5, Bytes.of(name, 0, ENTRY_ID_BYTES))
                    .varint(6, i)
                    .varint(7, count)
                    .bytes(8, whole.slice(begin, Math.min(begin + PIECE_BYTES, whole.length())))
                    .toBytes());
        }
        return pieces;
    }

    /** Decodes all entries, skipping corrupt ones and those with evicted pieces. */
    static List<Left> read(List<Bytes> records) {
        List<Left> all = new ArrayList<>();
        Map<Bytes, List<Piece>> incomplete = new HashMap<>();
        for (Bytes record : records) {
            try {
                Optional<Piece> read = piece(record);
                if (read.isEmpty()) {
                    all.add(decodeRecord(record));
                    continue;
                }
                Piece piece = read.get();
                List<Piece> before = incomplete.computeIfAbsent(piece.entryId, name -> new ArrayList<>());
                if (piece.number == before.size()) {
                    before.add(piece);
                }
                if (before.size() == piece.count) {
                    incomplete.remove(piece.entryId);
                    all.add(decodeRecord(
                            Bytes.concat(before.stream().map(Piece::bytes).toArray(Bytes[]::new))));
                }
            } catch (IllegalArgumentException corrupt) {
                // A corrupt record does not affect the others.
            }
        }
        return all;
    }

    private static Optional<Piece> piece(Bytes record) {
        Bytes of = Bytes.EMPTY;
        long number = 0;
        long count = 0;
        Bytes bytes = Bytes.EMPTY;
        ProtoReader in = ProtoReader.of(record);
        while (in.next()) {
            switch (in.field()) {
                case 5 -> of = in.bytes(ENTRY_ID_BYTES);
                case 6 -> number = in.varint();
                case 7 -> count = in.varint();
                case 8 -> bytes = in.bytes(PIECE_BYTES);
                default -> in.skip();
            }
        }
        return of.isEmpty() ? Optional.empty() : Optional.of(new Piece(of, number, count, bytes));
    }

    private static Left decodeRecord(Bytes whole) {
        Bytes message = Bytes.EMPTY;
        Bytes from = Bytes.EMPTY;
        Optional<IpAddress> seenAt = Optional.empty();
        long epochMs = 0;
        ProtoReader in = ProtoReader.of(whole);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> message = in.bytes(KadCodec.SENT_BYTES_MAX);
                case 2 -> from = in.bytes(PEER_ID_BYTES_MAX);
                case 3 -> epochMs = in.varint();
                case 4 ->
                    seenAt = Optional.of(IpAddress.of(in.bytes(IP_BYTES_MAX).backingArray()));
                default -> in.skip();
            }
        }
        KadMessage what = KadCodec.decode(message);
        return new Left(what, PeerId.of(from), seenAt, epochMs);
    }
}
