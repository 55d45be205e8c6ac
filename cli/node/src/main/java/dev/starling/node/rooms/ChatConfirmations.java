package dev.starling.node.rooms;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Document;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks which of the user's chat lines another peer has confirmed, and tells the user about the others. */
public final class ChatConfirmations implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final OpenDocument document;
    private final LongSupplier sent;
    private final AtomicLong confirmed = new AtomicLong();
    private volatile @Nullable OpenDocument replica;
    private volatile boolean closed;

    /** @param sent returns the number of lines that the user has added to the document */
    public ChatConfirmations(OpenDocument document, LongSupplier sent) {
        this.document = document;
        this.sent = sent;
    }

    /** Blocks until a peer has all lines so far, and returns false after the timeout. */
    public boolean confirm(Duration timeout) {
        long lines = sent.getAsLong();
        if (confirmed.get() < lines && awaitSynced(timeout)) {
            confirmed.accumulateAndGet(lines, Math::max);
        }
        return confirmed.get() >= lines;
    }

    /** Also accepts confirmations from the neighbours of the room's replica on this peer's successor. */
    public void alsoThrough(OpenDocument successorReplica) {
        replica = successorReplica;
    }

    private boolean awaitSynced(Duration timeout) {
        for (Duration left = timeout; left.isPositive(); left = left.minus(POLL_INTERVAL)) {
            OpenDocument other = replica;
            if (other != null && other.peerCount() > 0) {
                byte[] known = other.withLock(Document::stateVector);
                byte[] missing = document.withLock(own -> CRDT.integratedDifference(own, known));
                other.edit(this, copy -> copy.apply(missing, this));
                return other.awaitSynced(timeout) || (document.peerCount() > 0 && document.awaitSynced(timeout));
            }
            if (document.awaitPeers(Collections.min(List.of(left, POLL_INTERVAL)))) {
                return document.awaitSynced(timeout);
            }
        }
        return false;
    }

    /** Describes the unconfirmed lines. */
    public String warning() {
        long lines = sent.getAsLong() - confirmed.get();
        return "no peer has confirmed your last " + (lines == 1 ? "line" : lines + " lines");
    }

    /** Confirms lines in the background, and reports when that begins to fail and when it succeeds again. */
    public void watch(World world, Duration timeout, Consumer<String> notes) {
        world.spawn("chat confirmations", () -> {
            boolean wasConfirmed = true;
            try {
                for (world.sleep(INTERVAL); !closed; world.sleep(INTERVAL)) {
                    boolean isConfirmed = confirm(timeout);
                    if (isConfirmed != wasConfirmed && !closed) {
                        notes.accept(
                                isConfirmed ? "a peer has now confirmed your lines" : warning() + "; still trying");
                    }
                    wasConfirmed = isConfirmed;
                }
            } catch (PeerException e) {
                if (!closed) {
                    throw e;
                }
            }
        });
    }

    @Override
    public void close() {
        closed = true;
    }
}
