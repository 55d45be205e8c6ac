package dev.starling.webrtc;

import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Accounts for the unread messages in the receive window that all channels of a connection share. Data channels have no
 * flow control of their own, so the others can pass a stalled one only if its messages are parked: they then count
 * towards the heap's budget instead of the window. This class is thread-safe.
 */
final class SharedWindow {
    private static final long PARKED_BYTES_MAX = 64 << 20;

    /** A channel that was read this recently is only slow. At a limit, it holds the sender back instead of failing. */
    private static final long SLOW_READER_NS = 30 * Nanos.SECOND;

    private final ByteBudget budget;
    /** The accounts that occupy a part of the window. */
    private final Set<Account> occupants = new LinkedHashSet<>();

    private long occupiedBytes;
    private long parkedBytes;

    SharedWindow(ByteBudget budget) {
        this.budget = budget;
    }

    synchronized long occupiedBytes() {
        return occupiedBytes;
    }

    /** Returns whether the sender may be blocked. Incomplete messages can fill the other half. */
    boolean isCongested() {
        return occupiedBytes() >= SctpConfig.DEFAULT.windowBytes() / 2;
    }

    /**
     * Parks the messages of the channels that have not been read for a while.
     *
     * @param mayEvict whether to evict a channel whose messages would exceed the limit
     */
    synchronized void parkStalled(long notReadSinceNs, boolean mayEvict) {
        for (Account account : List.copyOf(occupants)) {
            if (account.progressNs > notReadSinceNs) {
                continue;
            }
            boolean slow = account.readNs > notReadSinceNs - SLOW_READER_NS;
            boolean affordable = budget.usedBytes() + account.occupied <= budget.limitBytes() / 2;
            if (parkedBytes + account.occupied <= PARKED_BYTES_MAX && (affordable || !slow)) {
                account.change(-account.occupied, account.occupied);
            } else if (mayEvict && !slow && account.occupied + account.parked >= SctpConfig.DEFAULT.messageBytesMax()) {
                account.evict.run();
                return;
            }
        }
    }

    /** The unread messages of one channel. */
    final class Account {
        private final Runnable evict;
        private final ByteBudget.Backlog backlog;
        private long occupied;
        private long parked;
        private long progressNs;
        private long readNs = Long.MIN_VALUE;

        /** @param evict schedules the failure of the channel, and takes no lock of a window */
        Account(Runnable evict) {
            this.evict = evict;
            backlog = budget.backlog(evict);
        }

        void arrived(long bytes, long nowNs) {
            synchronized (SharedWindow.this) {
                progressNs = occupied + parked == 0 ? nowNs : progressNs;
                change(bytes, 0);
            }
        }

        void read(long bytes, long nowNs) {
            synchronized (SharedWindow.this) {
                progressNs = nowNs;
                readNs = nowNs;
                long fromWindow = Math.min(bytes, occupied);
                change(-fromWindow, fromWindow - bytes);
                backlog.progressed();
            }
        }

        private void change(long moreOccupied, long moreParked) {
            occupied += moreOccupied;
            occupiedBytes += moreOccupied;
            parked += moreParked;
            parkedBytes += moreParked;
            backlog.update(parked);
            if (occupied > 0) {
                occupants.add(this);
            } else {
                occupants.remove(this);
            }
        }
    }
}
