package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Receives the files from a Starling sender, and fetches pieces from other receivers when the sender refers to them.
 */
final class PieceReceiver {
    static final int ID_BYTES = 16;
    private static final int HASHES_AT_ONCE = 2;
    private static final int HASH_ENTRY_BYTES = Integer.BYTES + TransferFraming.HASH_BYTES;

    /** The means to exchange pieces with other receivers. */
    private record Sharing(ProtocolHost host, PieceExchange exchange, LoopbackPolicy addressPolicy) {}

    /** The content of the sender's first message. */
    record Announcement(Bytes id, Listing listing, int folderMode, List<String> omissions) {}

    private final @Nullable Sharing sharing;
    private final Store store;
    private final Consumer<String> notes;
    private final AtomicInteger has = new AtomicInteger();
    private final AtomicLong hasBytes = new AtomicLong();
    private volatile long keptBytes;
    private volatile int pieces;
    private volatile int kept;
    private volatile List<String> notSent = List.of();
    private volatile List<String> notSaved = List.of();

    PieceReceiver(ProtocolHost host, PieceExchange exchange, Store store, TransferOptions options) {
        sharing = new Sharing(host, exchange, LoopbackPolicy.forServer(options.server()));
        this.store = store;
        notes = options.notes();
    }

    /** Creates the only receiver of a transfer. It offers no pieces to other peers, and follows no referral. */
    PieceReceiver(Store store, Consumer<String> notes) {
        sharing = null;
        this.store = store;
        this.notes = notes;
    }

    int has() {
        return has.get();
    }

    int pieces() {
        return pieces;
    }

    int kept() {
        return kept;
    }

    long hasBytes() {
        return hasBytes.get();
    }

    long keptBytes() {
        return keptBytes;
    }

    /** Returns what the saved download lacks, because the sender has left it out or the store could not hold it. */
    List<String> omissions() {
        return Stream.concat(notSent.stream(), notSaved.stream()).toList();
    }

    /** Returns what the store could not hold, which the confirmation tells the sender. */
    List<String> notSaved() {
        return notSaved;
    }

    /**
     * Runs the protocol until all pieces are saved.
     *
     * @return a description of where the data was saved
     * @throws PeerException if the transfer fails; the received pieces are kept for the next attempt
     */
    String receive(Pipe pipe, Offered.Files offered) {
        try (ByteBudget.Lease memory = TransferFraming.lease(sharing().host())) {
            return receive(new TransferFraming(pipe, memory), offered);
        }
    }

    private Sharing sharing() {
        if (sharing == null) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender referred to another receiver, although there is only one" + TransferFraming.VIOLATION);
        }
        return sharing;
    }

    static Announcement readAnnouncement(TransferFraming wire) {
        ByteBuffer first = wire.read(TransferFraming.LISTING).body().slice();
        if (first.remaining() < ID_BYTES) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender's list of files is too short; ask the sender to send it again");
        }
        Bytes id = Bytes.of(first.array(), first.arrayOffset(), ID_BYTES);
        return new Announcement(
                id,
                decoded(first, Listing::decode),
                decoded(first, Listing::folderMode),
                decoded(first, Omissions::decode));
    }

    private String receive(TransferFraming wire, Offered.Files offered) {
        Announcement announced = readAnnouncement(wire);
        Listing listing = announced.listing();
        if (!listing.name().equals(offered.name()) || listing.folder() != offered.folder()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender's listing does not match its offer" + TransferFraming.VIOLATION);
        }
        // The user accepted the offered size, and the free space was checked for it.
        if (listing.bytes() != offered.bytes() || listing.files() != offered.files()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender lists " + listing.bytes() + " bytes in " + listing.files() + " files, but offered "
                            + offered.bytes() + " in " + offered.files() + TransferFraming.VIOLATION);
        }
        String where = download(wire, announced);
        try {
            wire.write(TransferFraming.DONE, Omissions.encode(notSaved));
            wire.pipe().close();
        } catch (PeerException senderGone) {
            // The data is saved, even though the confirmation failed.
            wire.pipe().abort();
        }
        return where;
    }

    /** Receives and saves the pieces, without the final confirmation. Returns where they were saved. */
    String download(TransferFraming wire, Announcement announced) {
        Bytes id = announced.id();
        Listing listing = announced.listing();
        pieces = listing.pieces();
        try (Store.Part part = store.part(listing)) {
            part.folderMode(announced.folderMode());
            sendHashes(wire, listing, part);
            BitSet right =
                    TransferFraming.bits(wire.read(TransferFraming.CONFIRMED).rest(), pieces);
            kept = right.cardinality();
            has.set(kept);
            keptBytes = right.stream().mapToLong(listing::bytesOf).sum();
            hasBytes.set(keptBytes);
            if (kept > 0) {
                notes.accept("resuming from " + 100 * keptBytes / listing.bytes() + " %");
            }
            PieceExchange.LocalPieces held = sharing == null
                    ? new PieceExchange.LocalPieces(id, listing, part, right)
                    : sharing.exchange().hold(id, listing, part, right);
            try {
                receivePieces(wire, listing, part, held);
            } catch (BufferUnderflowException | IllegalArgumentException malformed) {
                throw new PeerException(
                        PeerException.Code.PROTOCOL,
                        "the sender sent a malformed message; ask the sender to send it again",
                        malformed);
            } finally {
                if (sharing != null) {
                    sharing.exchange().release(id);
                }
            }
            String where = part.finish();
            part.reportChanges(notes);
            notSent = announced.omissions();
            notSent.forEach(omission -> notes.accept("left out by the sender: " + omission));
            notSaved = part.unsavedEntries();
            return where;
        }
    }

    private static <T> T decoded(ByteBuffer message, Function<ByteBuffer, T> decoder) {
        try {
            return decoder.apply(message.slice(ID_BYTES, message.limit() - ID_BYTES));
        } catch (IllegalArgumentException wrong) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender's listing is invalid: " + wrong.getMessage() + TransferFraming.VIOLATION,
                    wrong);
        }
    }

    /** Sends the hashes of the pieces from an earlier attempt. The sender responds with the ones that are correct. */
    private static void sendHashes(TransferFraming wire, Listing listing, Store.Part part) {
        BitSet present = part.present();
        PieceHashes hashes = new PieceHashes(listing, part::read);
        ByteArrayOutputStream some = new ByteArrayOutputStream();
        for (int piece = present.nextSetBit(0); piece >= 0; piece = present.nextSetBit(piece + 1)) {
            some.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(piece).array());
            some.writeBytes(hashes.of(piece));
            if (some.size() == HASHES_AT_ONCE * HASH_ENTRY_BYTES) {
                wire.write(TransferFraming.HAVE_SOME, some.toByteArray());
                some.reset();
            }
        }
        wire.write(TransferFraming.HAVE, some.toByteArray());
    }

    private void receivePieces(TransferFraming wire, Listing listing, Store.Part part, PieceExchange.LocalPieces held) {
        int begun = -1;
        int at = 0;
        while (true) {
            TransferFraming.Message message = wire.read();
            switch (message.kind()) {
                case TransferFraming.PIECE -> {
                    int piece = message.body().getInt();
                    int length = message.body().remaining();
                    if (piece < 0
                            || piece >= pieces
                            || length == 0
                            || (at > 0 && piece != begun)
                            || length > listing.bytesOf(piece) - at) {
                        throw new PeerException(
                                PeerException.Code.PROTOCOL,
                                "the sender sent a piece that does not exist" + TransferFraming.VIOLATION);
                    }
                    part.write(
                            (long) piece * listing.pieceBytes() + at,
                            message.body().array(),
                            message.body().position(),
                            length);
                    begun = piece;
                    at += length;
                    if (at == listing.bytesOf(piece)) {
                        at = 0;
                        arrived(wire, listing, part, held, piece);
                    }
                }
                case TransferFraming.REFERRAL -> fetchFromReceiver(wire, listing, part, held, message.rest());
                case TransferFraming.END -> {
                    String changed = Bytes.wrap(message.rest()).text();
                    if (!changed.isEmpty()) {
                        throw PieceSender.changed(changed);
                    }
                    if (has.get() < pieces) {
                        throw new PeerException(
                                PeerException.Code.PROTOCOL,
                                "the sender stopped after " + has.get() + " of " + pieces
                                        + " pieces; ask the sender to send it again, and the download resumes");
                    }
                    return;
                }
                default ->
                    throw new PeerException(
                            PeerException.Code.PROTOCOL,
                            "the sender sent an unexpected message; check that both sides run a current version of"
                                    + " Starling");
            }
        }
    }

    private void arrived(
            TransferFraming wire, Listing listing, Store.Part part, PieceExchange.LocalPieces held, int piece) {
        part.markComplete(piece);
        if (held.add(piece)) {
            has.incrementAndGet();
            hasBytes.addAndGet(listing.bytesOf(piece));
        }
        wire.write(TransferFraming.GOT, piece);
    }

    private void fetchFromReceiver(
            TransferFraming wire, Listing listing, Store.Part part, PieceExchange.LocalPieces held, byte[] referral) {
        Sharing others = sharing();
        ProtocolHost host = others.host();
        int piece = -1;
        Bytes hash = Bytes.EMPTY;
        Bytes peer = Bytes.EMPTY;
        List<Multiaddr> addresses = new ArrayList<>();
        ProtoReader reader = ProtoReader.of(referral);
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> piece = (int) reader.varint();
                case 2 -> hash = reader.bytes(TransferFraming.HASH_BYTES);
                case 3 -> peer = reader.bytes(64);
                case 4 -> addresses.add(Multiaddr.of(reader.bytes(1024)));
                default -> reader.skip();
            }
        }
        if (piece < 0 || piece >= pieces) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the sender referred to a piece that does not exist" + TransferFraming.VIOLATION);
        }
        int wanted = piece;
        Bytes expected = hash;
        PeerId from = PeerId.of(peer);
        host.spawn("piece from another receiver", () -> {
            try (ByteBudget.Lease memory = TransferFraming.lease(host)) {
                TransferFraming.reserve(memory, listing.bytesOf(wanted));
                byte[] content = others.exchange()
                        .fetch(others.addressPolicy(), from, addresses, held.id(), wanted, listing.bytesOf(wanted));
                if (Bytes.wrap(Hashes.sha256(content)).equals(expected)) {
                    part.write((long) wanted * listing.pieceBytes(), content, 0, content.length);
                    arrived(wire, listing, part, held, wanted);
                    return;
                }
                host.incrementCounter("transfer-wrong-piece");
            } catch (PeerException gone) {
                host.incrementCounter("transfer-piece-missed");
            }
            try {
                wire.write(TransferFraming.MISSED, wanted, from.bytes().backingArray());
            } catch (PeerException over) {
                // The sender is gone too, which the reading thread reports.
            }
        });
    }
}
