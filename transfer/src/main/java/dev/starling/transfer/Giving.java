package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.peer.concurrent.MessageQueue;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the files to Starling receivers. For each piece, it sends either the data or the address of another receiver
 * that has it.
 */
final class Giving {
    private static final int NUMBERED = Integer.BYTES;

    private final ProtocolHost host;
    private final Contents contents;
    private final Listing listing;
    private final Bytes id;
    private final Flock flock;
    /** The hashes of the pieces that receivers fetch from each other. Each is computed once for all receivers. */
    private final Map<Integer, byte[]> passedOn = new ConcurrentHashMap<>();

    /**
     * Creates the sender.
     *
     * @param id the random id by which the receivers of this transfer recognize each other
     */
    Giving(ProtocolHost host, Contents contents, Bytes id, int receivers) {
        this.host = host;
        this.contents = contents;
        this.id = id;
        listing = contents.listing();
        flock = new Flock(host, listing.pieces(), receivers);
    }

    Flock flock() {
        return flock;
    }

    /** A callback for the number of pieces that a receiver has. */
    interface Watch {
        void has(int pieces, int kept);
    }

    /**
     * Serves one receiver until it has everything.
     *
     * @param peer the receiver's id, if other receivers can reach it
     * @throws PeerException if the transfer fails
     */
    void to(Pipe pipe, Optional<PeerId> peer, List<Multiaddr> addresses, Watch watch) {
        Wire wire = new Wire(pipe);
        wire.write(
                Wire.LISTING,
                Bytes.concat(id, Bytes.wrap(listing.encode(contents.folderMode())))
                        .shared());
        BitSet kept = confirmed(wire);
        wire.write(Wire.CONFIRMED, kept.toByteArray());
        Flock.Member member = flock.join(peer, addresses, kept);
        watch.has(kept.cardinality(), kept.cardinality());
        MessageQueue<Optional<PeerException>> end = new MessageQueue<>(host);
        host.apart(
                "receiver messages",
                () -> end.put(listen(wire, member, () -> watch.has(flock.has(member), kept.cardinality()))));
        try {
            String wrong = "";
            try {
                if (give(wire, member)) {
                    wrong = contents.changed().orElse("");
                    wire.write(Wire.END, wrong.getBytes(StandardCharsets.UTF_8));
                }
            } catch (PeerException unreadable) {
                if (unreadable.code() != PeerException.Code.STORAGE) {
                    throw unreadable;
                }
                // The receiver is notified too, so that it does not retry.
                wrong = contents.changed().orElse("it cannot be read any more");
                wire.write(Wire.END, wrong.getBytes(StandardCharsets.UTF_8));
            }
            Optional<PeerException> failed = end.next();
            if (!wrong.isEmpty()) {
                throw changed(wrong);
            }
            failed.ifPresent(why -> {
                throw why;
            });
        } finally {
            flock.leave(member);
        }
    }

    /** Returns the failure that both sides report when {@link Contents#changed()} detects a change. */
    static PeerException changed(String what) {
        return new PeerException(PeerException.Code.STORAGE, "it changed while it was being sent: " + what);
    }

    private BitSet confirmed(Wire wire) {
        BitSet right = new BitSet();
        PieceHashes hashes = new PieceHashes(listing, contents::read);
        Wire.Message message = wire.read();
        for (int told = 0; message.kind() == Wire.HAVE_SOME && told < listing.pieces(); told++) {
            confirm(message.body(), hashes, right);
            message = wire.read();
        }
        if (message.kind() != Wire.HAVE) {
            throw new PeerException(PeerException.Code.PROTOCOL, "the receiver did not send its list of pieces");
        }
        confirm(message.body(), hashes, right);
        return right;
    }

    private void confirm(ByteBuffer all, PieceHashes hashes, BitSet right) {
        byte[] hash = new byte[Wire.HASH_BYTES];
        while (all.remaining() >= NUMBERED + Wire.HASH_BYTES) {
            int piece = all.getInt();
            all.get(hash);
            if (piece >= 0 && piece < listing.pieces() && Arrays.equals(hash, hashes.of(piece))) {
                right.set(piece);
            }
        }
    }

    private byte[] hash(int piece) {
        return new PieceHashes(listing, contents::read).of(piece);
    }

    /** Runs the scheduler's steps. Returns true when the receiver has everything, and false if it has left. */
    private boolean give(Wire wire, Flock.Member member) {
        byte[] message = new byte[Wire.SLICE_AT + Wire.SLICE_BYTES];
        while (true) {
            switch (flock.next(member)) {
                case Flock.Step.Give(int piece) -> {
                    int length = listing.bytesOf(piece);
                    long begin = (long) piece * listing.pieceBytes();
                    for (int at = 0; at < length; at += Wire.SLICE_BYTES) {
                        int count = Math.min(Wire.SLICE_BYTES, length - at);
                        contents.read(begin + at, message, Wire.SLICE_AT, count);
                        wire.writeSlice(piece, message, count);
                    }
                }
                case Flock.Step.Fetch(int piece, Flock.Member from) -> {
                    ProtoWriter told = new ProtoWriter()
                            .number(1, piece)
                            .bytes(2, passedOn.computeIfAbsent(piece, this::hash))
                            .bytes(3, from.peer.orElseThrow().bytes());
                    from.addresses.forEach(address -> told.bytes(4, address.bytes()));
                    wire.write(Wire.ELSEWHERE, told.toArray());
                }
                case Flock.Step.Complete complete -> {
                    return true;
                }
                case Flock.Step.Gone gone -> {
                    return false;
                }
            }
        }
    }

    /** Reads the receiver's messages until it has saved everything. Returns the failure, if any. */
    private Optional<PeerException> listen(Wire wire, Flock.Member member, Runnable changed) {
        try {
            while (true) {
                Wire.Message message = wire.read();
                switch (message.kind()) {
                    case Wire.GOT -> flock.got(member, message.body().getInt());
                    case Wire.MISSED -> {
                        int piece = message.body().getInt();
                        flock.missed(member, piece, PeerId.of(Bytes.wrap(message.rest())));
                    }
                    case Wire.DONE -> {
                        return Optional.empty();
                    }
                    default ->
                        throw new PeerException(PeerException.Code.PROTOCOL, "the receiver sent an unexpected message");
                }
                changed.run();
            }
        } catch (PeerException gone) {
            flock.leave(member);
            wire.pipe().abort();
            return Optional.of(gone);
        } catch (BufferUnderflowException | IllegalArgumentException nonsense) {
            flock.leave(member);
            wire.pipe().abort();
            return Optional.of(
                    new PeerException(PeerException.Code.PROTOCOL, "the receiver sent a malformed message", nonsense));
        }
    }
}
