package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the files to Starling receivers. For each piece, it sends either the data or the address of another receiver
 * that has it.
 */
final class PieceSender {
    private static final int NUMBERED = Integer.BYTES;

    private final TransferRuntime runtime;
    private final Contents contents;
    private final Listing listing;
    private final Bytes id;
    private final PieceScheduler scheduler;
    /** The hashes of the pieces that receivers fetch from each other. Each is computed once for all receivers. */
    private final Map<Integer, byte[]> pieceHashCache = new ConcurrentHashMap<>();
    /** What the contents lack, and what a receiver could not get. */
    private final Set<String> omissions = Collections.synchronizedSet(new LinkedHashSet<>());

    private final Set<String> accepted = Collections.synchronizedSet(new LinkedHashSet<>());

    /**
     * Creates the sender.
     *
     * @param id the random id by which the receivers of this transfer recognize each other
     */
    PieceSender(TransferRuntime runtime, Contents contents, Bytes id, int receivers) {
        this.runtime = runtime;
        this.contents = contents;
        this.id = id;
        listing = contents.listing();
        omissions.addAll(contents.omissions());
        accepted.addAll(contents.acceptedOmissions());
        scheduler = new PieceScheduler(runtime, listing.pieces(), receivers);
    }

    void omit(List<String> entries) {
        omissions.addAll(entries);
    }

    /** Adds the omissions of the view that a receiver has got. */
    void omit(Contents sent) {
        omissions.addAll(sent.omissions());
        accepted.addAll(sent.acceptedOmissions());
    }

    List<String> acceptedOmissions() {
        return List.copyOf(accepted);
    }

    List<String> omissions() {
        return List.copyOf(omissions);
    }

    /** A callback for the number of pieces that a receiver has. */
    interface ProgressListener {
        void has(int pieces, int kept);
    }

    /**
     * Serves one receiver until it has everything.
     *
     * @param peer the receiver's id, if other receivers can reach it
     * @throws PeerException if the transfer fails
     */
    void serve(Pipe pipe, Optional<PeerId> peer, List<Multiaddr> addresses, ProgressListener watch) {
        try (ByteBudget.Lease memory = runtime.lease()) {
            serve(new TransferFraming(pipe, memory), peer, addresses, watch);
        }
    }

    /** Like {@link #serve(Pipe, Optional, List, ProgressListener)}. Returns false if the receiver had saved the transfer before. */
    boolean serve(TransferFraming wire, Optional<PeerId> peer, List<Multiaddr> addresses, ProgressListener watch) {
        wire.write(
                TransferFraming.LISTING,
                Bytes.concat(
                                id,
                                Bytes.wrap(listing.encode(contents.folderMode())),
                                Bytes.wrap(Omissions.encode(contents.omissions())))
                        .backingArray());
        TransferFraming.Message first = wire.read();
        if (first.kind() == TransferFraming.DONE) {
            return false;
        }
        BitSet kept = confirmed(wire, first);
        wire.write(TransferFraming.CONFIRMED, kept.toByteArray());
        PieceScheduler.Receiver receiver = scheduler.join(peer, addresses, kept);
        watch.has(kept.cardinality(), kept.cardinality());
        Pending<Optional<PeerException>> end = runtime.pending();
        runtime.spawn(
                "receiver messages",
                () -> end.complete(
                        listen(wire, receiver, () -> watch.has(scheduler.has(receiver), kept.cardinality()))));
        try {
            String wrong = "";
            try {
                if (sendPieces(wire, receiver)) {
                    wrong = contents.changed().orElse("");
                    wire.write(TransferFraming.END, wrong.getBytes(StandardCharsets.UTF_8));
                }
            } catch (PeerException unreadable) {
                if (unreadable.code() != PeerException.Code.STORAGE) {
                    throw unreadable;
                }
                // The receiver is notified too, so that it does not retry.
                wrong = contents.changed().orElse("it cannot be read any more");
                wire.write(TransferFraming.END, wrong.getBytes(StandardCharsets.UTF_8));
            }
            Optional<PeerException> failed = end.await(MessageQueue.FOREVER).orElseThrow();
            if (!wrong.isEmpty()) {
                throw changed(wrong);
            }
            failed.ifPresent(why -> {
                throw why;
            });
            return true;
        } finally {
            scheduler.leave(receiver);
        }
    }

    /** Returns the failure that both sides report when {@link Contents#changed()} detects a change. */
    static PeerException changed(String what) {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the sender's content changed while it was being sent: " + what
                        + "; the sender must start again when it no longer changes");
    }

    private BitSet confirmed(TransferFraming wire, TransferFraming.Message first) {
        BitSet right = new BitSet();
        PieceHashes hashes = new PieceHashes(listing, contents::read);
        TransferFraming.Message message = first;
        for (int count = 0; message.kind() == TransferFraming.HAVE_SOME && count < listing.pieces(); count++) {
            confirm(message.body(), hashes, right);
            message = wire.read();
        }
        if (message.kind() != TransferFraming.HAVE) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the receiver did not send its list of pieces" + TransferFraming.VIOLATION);
        }
        confirm(message.body(), hashes, right);
        return right;
    }

    private void confirm(ByteBuffer all, PieceHashes hashes, BitSet right) {
        byte[] hash = new byte[TransferFraming.HASH_BYTES];
        while (all.remaining() >= NUMBERED + TransferFraming.HASH_BYTES) {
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
    private boolean sendPieces(TransferFraming wire, PieceScheduler.Receiver receiver) {
        byte[] message = new byte[TransferFraming.SLICE_AT + TransferFraming.SLICE_BYTES];
        while (true) {
            switch (scheduler.next(receiver)) {
                case PieceScheduler.Step.Upload(int piece) -> {
                    int length = listing.bytesOf(piece);
                    long begin = (long) piece * listing.pieceBytes();
                    for (int at = 0; at < length; at += TransferFraming.SLICE_BYTES) {
                        int count = Math.min(TransferFraming.SLICE_BYTES, length - at);
                        contents.read(begin + at, message, TransferFraming.SLICE_AT, count);
                        wire.writeSlice(piece, message, count);
                    }
                }
                case PieceScheduler.Step.Fetch(int piece, PieceScheduler.Receiver from) -> {
                    ProtoWriter referral = new ProtoWriter()
                            .varint(1, piece)
                            .bytes(2, pieceHashCache.computeIfAbsent(piece, this::hash))
                            .bytes(3, from.peer.orElseThrow().bytes());
                    from.addresses.forEach(address -> referral.bytes(4, address.bytes()));
                    wire.write(TransferFraming.REFERRAL, referral.toArray());
                }
                case PieceScheduler.Step.Complete complete -> {
                    return true;
                }
                case PieceScheduler.Step.Gone gone -> {
                    return false;
                }
            }
        }
    }

    /** Reads the receiver's messages until it has saved everything. Returns the failure, if any. */
    private Optional<PeerException> listen(TransferFraming wire, PieceScheduler.Receiver receiver, Runnable changed) {
        try {
            while (true) {
                TransferFraming.Message message = wire.read();
                switch (message.kind()) {
                    case TransferFraming.GOT ->
                        scheduler.onPiece(receiver, message.body().getInt());
                    case TransferFraming.MISSED -> {
                        int piece = message.body().getInt();
                        scheduler.onFetchFailed(receiver, piece, PeerId.of(Bytes.wrap(message.rest())));
                    }
                    case TransferFraming.DONE -> {
                        omit(Omissions.decode(message.body()));
                        return Optional.empty();
                    }
                    default ->
                        throw new PeerException(
                                PeerException.Code.PROTOCOL,
                                "the receiver sent an unexpected message; check that both sides run a current version"
                                        + " of Starling");
                }
                changed.run();
            }
        } catch (PeerException gone) {
            scheduler.leave(receiver);
            wire.pipe().abort();
            return Optional.of(gone);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            scheduler.leave(receiver);
            wire.pipe().abort();
            return Optional.of(new PeerException(
                    PeerException.Code.PROTOCOL, "the receiver sent a malformed message; send it again", malformed));
        }
    }
}
