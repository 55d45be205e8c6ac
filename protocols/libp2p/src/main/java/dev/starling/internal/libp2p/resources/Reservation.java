package dev.starling.internal.libp2p.resources;

import dev.starling.internal.libp2p.resources.Resources.Priority;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** A memory reservation. */
public final class Reservation implements AutoCloseable {
    private static final long RELEASED = -1;

    private final Resources resources;
    private final ResourceScope[] chain;
    private final AtomicLong bytes;

    private Reservation(Resources resources, ResourceScope[] chain, long bytes) {
        this.resources = resources;
        this.chain = chain;
        this.bytes = new AtomicLong(bytes);
    }

    static Reserved<Reservation> of(Resources resources, ResourceScope[] chain, long bytes, Priority priority) {
        requireSize(bytes);
        Refusal refusal = Resources.addMemory(chain, bytes, priority.share);
        return refusal == null
                ? new Reserved.Granted<>(new Reservation(resources, chain, bytes))
                : resources.refused(refusal);
    }

    private static void requireSize(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("the size of a memory reservation must not be negative: " + bytes);
        }
    }

    /** Returns the current size in bytes, or 0 after the release. */
    public long bytes() {
        return Math.max(0, bytes.get());
    }

    /**
     * Changes the size. Only growth can be refused, in which case the size is unchanged and the refusal is returned.
     *
     * @param newBytes the new total size
     */
    public Optional<Refusal> resize(long newBytes, Priority priority) {
        requireSize(newBytes);
        while (true) {
            long before = bytes.get();
            if (before == RELEASED) {
                return Optional.of(new Refusal("reservation", "released", 0, newBytes, 0));
            }
            long more = newBytes - before;
            if (more > 0) {
                Refusal refusal = Resources.addMemory(chain, more, priority.share);
                if (refusal != null) {
                    return Optional.of(resources.count(refusal));
                }
            }
            if (bytes.compareAndSet(before, newBytes)) {
                if (more < 0) {
                    Resources.removeMemory(chain, chain.length, -more);
                }
                return Optional.empty();
            }
            if (more > 0) {
                Resources.removeMemory(chain, chain.length, more);
            }
        }
    }

    /** Releases the memory. This method is idempotent and thread-safe. */
    public void release() {
        long last = bytes.getAndSet(RELEASED);
        if (last > 0) {
            Resources.removeMemory(chain, chain.length, last);
        }
    }

    /** Calls {@link #release()}. */
    @Override
    public void close() {
        release();
    }
}
