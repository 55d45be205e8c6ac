package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Limit;
import dev.starling.peer.PeerException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Counts the forwarded connections to each peer, so that one above the limit is refused instead of waiting for a stream. Thread-safe. */
final class ConnectionSlots {
    static final int PER_PEER = 4096;

    /** A program that closes one connection and opens the next may be faster than the release of the slot. */
    private static final long WAIT_NS = 500_000_000L;

    private final Lock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();
    private final int perPeer;
    private final Map<PeerId, Integer> taken = new HashMap<>();

    ConnectionSlots(int perPeer) {
        this.perPeer = perPeer;
    }

    /** Describes the limit for the log. */
    Limit limit() {
        return new Limit(
                "tunnel-connections",
                "refused a connection to a forwarded port",
                perPeer + " forwarded connections to one peer",
                "close some, or use a second forwarding process");
    }

    /**
     * Takes a slot, which the caller must release.
     *
     * @throws PeerException with {@code BUSY} if all slots are taken
     */
    void acquire(PeerId peer) {
        lock.lock();
        try {
            for (long leftNs = WAIT_NS; taken.getOrDefault(peer, 0) >= perPeer; leftNs = released.awaitNanos(leftNs)) {
                if (leftNs <= 0) {
                    throw new PeerException(
                            PeerException.Code.BUSY,
                            "the limit of " + perPeer
                                    + " forwarded connections to this peer is reached; close some, or use a second forwarding process");
                }
            }
            taken.merge(peer, 1, Integer::sum);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PeerException(PeerException.Code.INTERRUPTED, "the local peer was closed", e);
        } finally {
            lock.unlock();
        }
    }

    void release(PeerId peer) {
        lock.lock();
        try {
            taken.computeIfPresent(peer, (same, count) -> count == 1 ? null : count - 1);
            released.signal();
        } finally {
            lock.unlock();
        }
    }
}
