package dev.starling.peer;

import dev.starling.core.Bytes;
import java.time.Duration;

/**
 * A handle for tracking a message that was published with {@link PeerGroup#publish(byte[])}. This type is thread-safe.
 */
public interface Publication {
    /**
     * Returns a result that completes with the message's packet id once the message is encrypted, cached locally and,
     * if the peer has a store, durable. It fails with {@code STORAGE} if the message could not be persisted,
     * {@code TOO_LARGE} if the protocol rejected it, or {@code CLOSED} if the peer was closed first.
     */
    Pending<Bytes> stored();

    /**
     * Returns the number of other peers that have confirmed so far that they hold the whole message, without blocking.
     * Unless {@link PublishOptions#confirm(boolean)} was set, confirmations are requested only after the first call of
     * this method or {@link #awaitHolders}.
     */
    int holders();

    /**
     * Returns the number of currently known members of the group, excluding this peer. Blocks briefly while it consults
     * the event loop. If the result is 0, other peers may hold and forward the message, but no known peer can read it.
     * Either no other member has joined yet, or the others use a different name or secret.
     */
    default int members() {
        return 0;
    }

    /**
     * Blocks until at least {@code count} other peers hold the message. Holders need not be members of the group,
     * and one with a store confirms only what is durable. They are tracked for the peer's latest 32,768 packets while these are in its cache, and for 64 messages at a time.
     *
     * @return false if the timeout elapses first
     * @throws PeerException with {@code CLOSED} if the peer is closed or the keys were rotated first, {@code TOO_LARGE} if the protocol rejected
     *     the message, or {@code UNREACHABLE} if it expired or was evicted before another peer was known to hold it
     */
    boolean awaitHolders(int count, Duration timeout);
}
