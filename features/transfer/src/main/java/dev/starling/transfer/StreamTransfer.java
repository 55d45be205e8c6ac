package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to transfer files over a stream whose ends already trust each other, such as a connection to a tunnel's service. It needs
 * no code and no server. If it fails, another attempt on a new stream continues with the pieces that the receiver's {@link Store} has kept.
 *
 * <p>The sender calls {@link #send}. The receiver calls {@link #awaitListing}, and then either {@link #save} and {@link #confirm}, or
 * {@link #refuse}. These methods block, and fail with {@code TIMEOUT} if the other side is silent for 30 seconds. Use an instance from one
 * thread; only {@link #progress} is thread-safe.
 */
public final class StreamTransfer implements AutoCloseable {
    /** The length of a transfer's id. */
    public static final int ID_BYTES = PieceReceiver.ID_BYTES;

    private final TransferRuntime runtime;
    private final Stream stream;
    private final ByteBudget.Lease memory;
    private final TransferFraming wire;
    private final Pending<Boolean> closed;

    private volatile PieceReceiver.@Nullable Announcement announced;
    private volatile @Nullable PieceReceiver receiver;
    private volatile Progress sent = Progress.NONE;
    private List<String> omissions = List.of();
    private boolean complete;

    private StreamTransfer(World world, Stream stream) {
        this.stream = stream;
        runtime = TransferRuntime.of(world);
        memory = runtime.lease();
        wire = new TransferFraming(new StreamPipe(stream), memory, world.newLock());
        closed = world.pending();
    }

    /** Takes over a stream, without blocking. Closing the result closes the stream. */
    public static StreamTransfer on(World world, Stream stream) {
        StreamTransfer transfer = new StreamTransfer(world, stream);
        stream.timeout(AesGcmPipe.IDLE_TIMEOUT);
        world.spawn("transfer keep-alive", transfer::keepAlive);
        return transfer;
    }

    /** Either side can be busy with its disk for longer than the other's timeout. */
    private void keepAlive() {
        try {
            while (closed.await(AesGcmPipe.KEEP_ALIVE_INTERVAL).isEmpty()) {
                wire.write(TransferFraming.KEEP_ALIVE, new byte[0]);
            }
        } catch (PeerException broken) {
            // The thread that runs the transfer gets the same failure.
        }
    }

    /**
     * Sends the files, and returns when the receiver has confirmed that they are saved. The contents stay open.
     *
     * @param id {@link #ID_BYTES} bytes by which the receiver can recognize further attempts at the same transfer
     * @return false if the receiver has confirmed at once, because an earlier attempt had succeeded
     * @throws PeerException with {@code BUSY} if the receiver refuses for now, {@code STORAGE} if it refuses for good or the files
     *     change or cannot be read, or the code of a network failure
     */
    public boolean send(Contents contents, Bytes id) {
        if (id.length() != ID_BYTES) {
            throw new IllegalArgumentException("the id must have " + ID_BYTES + " bytes, not " + id.length());
        }
        Listing listing = contents.listing();
        PieceSender sender = new PieceSender(runtime, contents, id, 1);
        boolean transferred;
        try {
            transferred = sender.serve(wire, Optional.empty(), List.of(), (pieces, kept) -> {
                sent = new Progress(listing.bytes(), bytes(listing, pieces), bytes(listing, kept), "", 1, 0);
            });
        } catch (PeerException failed) {
            throw wire.refusal().orElse(failed);
        }
        complete = true;
        omissions = sender.omissions();
        Omissions.requireNone("the copy", omissions);
        return transferred;
    }

    /**
     * Describes each entry that the receiver's copy lacks. If there is one, {@link #send} and {@link #save} throw with the subcode
     * {@code incomplete} after everything else is saved, and the receiver can still {@link #confirm}.
     */
    public List<String> omissions() {
        return omissions;
    }

    private static long bytes(Listing listing, int pieces) {
        return Math.min(listing.bytes(), (long) pieces * listing.pieceBytes());
    }

    /** Returns the sender's listing, all of whose values are untrusted. */
    public Listing awaitListing() {
        return announcement().listing();
    }

    /** Returns the id that the sender has given to the transfer. It arrives with the listing. */
    public Bytes awaitId() {
        return announcement().id();
    }

    private PieceReceiver.Announcement announcement() {
        PieceReceiver.Announcement known = announced;
        if (known == null) {
            known = PieceReceiver.readAnnouncement(wire);
            announced = known;
        }
        return known;
    }

    /**
     * Receives the files into a store. The sender continues to wait for {@link #confirm}.
     *
     * @param notes receives a sentence if the transfer resumes, and for each name that the store has changed
     * @return a human-readable description of where the data was saved
     * @throws PeerException with {@code STORAGE} if the store fails or the sender's files change, or the code of a network failure
     */
    public String save(Store store, Consumer<String> notes) {
        PieceReceiver made = new PieceReceiver(store, notes);
        receiver = made;
        String where = made.download(wire, announcement());
        omissions = made.omissions();
        Omissions.requireNone(where, omissions);
        return where;
    }

    /**
     * Tells the sender that the files are saved, by this attempt or an earlier one.
     *
     * @return whether the sender is known to have received the confirmation
     */
    public boolean confirm() {
        PieceReceiver made = receiver;
        try {
            wire.write(TransferFraming.DONE, Omissions.encode(made == null ? List.of() : made.notSaved()));
            complete = awaitEnd();
        } catch (PeerException senderGone) {
            complete = false;
        }
        return complete;
    }

    /**
     * Tells the sender that the files are not saved. This is also possible after {@link #save} has failed.
     *
     * @param later whether the sender should try again by itself
     * @param reason the text for the sender's user
     */
    public void refuse(boolean later, String reason) {
        try {
            wire.writeRefusal(later, reason);
            awaitEnd();
        } catch (PeerException ended) {
            // A sender resets the stream when it has read the refusal.
        }
    }

    /** Discards data until the sender ends the stream. Ending it here could discard the last message. */
    private boolean awaitEnd() {
        long endNs = runtime.nowNs() + AesGcmPipe.IDLE_TIMEOUT.toNanos();
        while (stream.read().length > 0) {
            if (runtime.nowNs() - endNs > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the progress without blocking. It has no path, and no receivers until the receiver has accepted the transfer. */
    public Progress progress() {
        PieceReceiver present = receiver;
        PieceReceiver.Announcement known = announced;
        return present == null || known == null
                ? sent
                : new Progress(known.listing().bytes(), present.hasBytes(), present.keptBytes(), "", 1, 0);
    }

    /** Closes the stream, or resets it if the transfer is not complete. It does not block. */
    @Override
    public void close() {
        closed.complete(true);
        if (complete) {
            stream.close();
        } else {
            stream.reset();
        }
        memory.close();
    }
}
