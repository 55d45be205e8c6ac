package dev.starling.datagram;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.libp2p.datagram.MemoryShare;

/**
 * The memory of one socket's queues and incomplete datagrams. It is a single lease, so that closing the socket returns all of it, even if
 * the event loops of its flows never run again. This class is thread-safe, but each share must be used by one thread at a time.
 */
final class SocketMemory {
    private final ByteBudget.Lease lease;

    SocketMemory(ByteBudget budget) {
        lease = budget.lease();
    }

    /** @param guaranteedBytes the size up to which the share does not depend on the budget */
    MemoryShare newShare(int guaranteedBytes) {
        return new MemoryShare() {
            private int leasedBytes;

            @Override
            public boolean resize(int bytes) {
                int wanted = Math.max(0, bytes - guaranteedBytes);
                if (wanted != leasedBytes && !add(wanted - leasedBytes)) {
                    return false;
                }
                leasedBytes = wanted;
                return true;
            }
        };
    }

    private synchronized boolean add(int bytes) {
        // A closed lease is empty, although its shares still shrink.
        return lease.resize(Math.max(0, lease.bytes() + bytes));
    }

    synchronized void close() {
        lease.close();
    }
}
