package dev.starling.internal.host.flow;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the memory that many holders use together. Optional memory, such as a read-ahead, is a {@link Lease}, which can be
 * refused. Data that has already arrived is a {@link Backlog}, which cannot, so the backlog that has been stalled longest is evicted.
 * This class is thread-safe and never blocks.
 */
public final class ByteBudget {
    /** Backlogs are counted in whole steps, so that a stream of short messages never takes the shared lock. */
    private static final int STEP_BYTES = 4 << 10;

    private final long limitBytes;
    /** The backlogs that are not empty, ordered by the time at which they began or last made progress. */
    private final SequencedSet<Backlog> backlogs = new LinkedHashSet<>();

    private long usedBytes;

    public ByteBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public synchronized long usedBytes() {
        return usedBytes;
    }

    /** Returns whether more than half is in use. A holder that can apply back-pressure should then do so early. */
    public boolean isScarce() {
        return usedBytes() > limitBytes / 2;
    }

    /** Returns an empty lease. */
    public Lease lease() {
        return new Lease();
    }

    /**
     * Returns an empty backlog.
     *
     * @param evict schedules the abort of the holder. It is called at most once, on the thread of any holder, which may hold its own locks
     */
    public Backlog backlog(Runnable evict) {
        return new Backlog(evict, null, null);
    }

    /** Returns an empty group of backlogs. */
    public <T> Group<T> group() {
        return new Group<>();
    }

    /** The backlogs of one owner, such as a host. It searches the budget's queue, because a second one would slow every update. */
    public final class Group<T> {
        private Group() {}

        /** Like {@link ByteBudget#backlog}, for a member of this group. */
        public Backlog backlog(T holder, Runnable evict) {
            return new Backlog(evict, this, holder);
        }

        /** Returns the holders whose backlog is not empty, starting with the one that has been stalled longest. */
        @SuppressWarnings("unchecked") // Only this group creates its members, each with a T.
        public List<T> holders() {
            synchronized (ByteBudget.this) {
                return members().stream()
                        .map(member -> (T) Objects.requireNonNull(member.holder))
                        .toList();
            }
        }

        /** Closes the backlogs that are not empty, without evicting them. */
        public void forget() {
            synchronized (ByteBudget.this) {
                members().forEach(Backlog::close);
            }
        }

        private List<Backlog> members() {
            return backlogs.stream().filter(backlog -> equals(backlog.group)).toList();
        }
    }

    /** Memory that is granted before it is used. */
    public final class Lease implements AutoCloseable {
        private volatile long bytes;
        private boolean closed;

        private Lease() {}

        public long bytes() {
            return bytes;
        }

        /** Sets the size, and returns false without a change if the budget cannot cover it. Shrinking always succeeds. */
        public boolean resize(long wanted) {
            if (wanted == bytes) {
                return true;
            }
            synchronized (ByteBudget.this) {
                if (wanted > bytes && (closed || wanted - bytes > limitBytes - usedBytes)) {
                    return false;
                }
                usedBytes += wanted - bytes;
                bytes = wanted;
                return true;
            }
        }

        /**
         * Returns the size that an elastic buffer may have now, and leases it. This is at most half of what the other holders leave, so that
         * later ones get some.
         *
         * @param held the bytes in the buffer, which stay leased even if they exceed the result
         */
        public long share(long wanted, long held) {
            synchronized (ByteBudget.this) {
                long share = Math.min(wanted, (limitBytes - usedBytes + bytes) / 2);
                return resize(Math.max(share, Math.min(held, bytes))) ? share : 0;
            }
        }

        /** Releases the memory and refuses all further growth. */
        @Override
        public void close() {
            synchronized (ByteBudget.this) {
                resize(0);
                closed = true;
            }
        }
    }

    /** Data that waits for a reader. */
    public final class Backlog implements AutoCloseable {
        private final Runnable evict;
        private final @Nullable Group<?> group;
        private final @Nullable Object holder;

        private volatile long bytes;
        private volatile boolean closed;

        private Backlog(Runnable evict, @Nullable Group<?> group, @Nullable Object holder) {
            this.evict = evict;
            this.group = group;
            this.holder = holder;
        }

        /** Records the size, and evicts backlogs, possibly this one, while the total exceeds the limit. */
        public void update(long waitingBytes) {
            long counted = waitingBytes - waitingBytes % STEP_BYTES;
            if (counted == bytes || closed) {
                return;
            }
            List<Backlog> evicted = new ArrayList<>();
            synchronized (ByteBudget.this) {
                set(closed ? 0 : counted);
                while (usedBytes > limitBytes && !backlogs.isEmpty()) {
                    evicted.add(backlogs.getFirst());
                    evicted.getLast().close();
                }
            }
            evicted.forEach(stalled -> stalled.evict.run());
        }

        /** Records that the reader has advanced, although no memory was released. */
        public void progressed() {
            if (bytes > 0) {
                synchronized (ByteBudget.this) {
                    if (backlogs.remove(this)) {
                        backlogs.add(this);
                    }
                }
            }
        }

        private void set(long counted) {
            if (counted < bytes) {
                backlogs.remove(this);
            }
            if (counted > 0) {
                backlogs.add(this);
            }
            usedBytes += counted - bytes;
            bytes = counted;
        }

        /** Releases the memory and ignores further updates. */
        @Override
        public void close() {
            synchronized (ByteBudget.this) {
                closed = true;
                set(0);
            }
        }
    }
}
