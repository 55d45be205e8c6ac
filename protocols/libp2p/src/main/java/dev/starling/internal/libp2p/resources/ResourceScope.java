package dev.starling.internal.libp2p.resources;

import dev.starling.config.ResourceLimits.Count;
import dev.starling.config.ResourceLimits.Limit;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * One resource scope: usage counters and their limits. It is lock-free. Counters change by compare-and-set, with the
 * inbound and outbound counts packed into one word.
 */
final class ResourceScope {
    /** A resource that is counted per direction. */
    enum Kind {
        CONNECTIONS,
        STREAMS
    }

    private static final long IN = 1L << 32;
    private static final long OUT = 1;

    private static final AtomicLongFieldUpdater<ResourceScope> CONNECTIONS =
            AtomicLongFieldUpdater.newUpdater(ResourceScope.class, "connections");
    private static final AtomicLongFieldUpdater<ResourceScope> STREAMS =
            AtomicLongFieldUpdater.newUpdater(ResourceScope.class, "streams");
    private static final AtomicLongFieldUpdater<ResourceScope> MEMORY =
            AtomicLongFieldUpdater.newUpdater(ResourceScope.class, "memory");

    private final String kind;
    /**
     * Identifies the scope within its kind, or is null for a singleton. It is converted to text only on demand, which
     * is rare.
     */
    private final @Nullable Object key;

    private final Limit limit;

    @SuppressWarnings("UnusedVariable") // The field is read through its updater.
    private volatile long connections;

    @SuppressWarnings("UnusedVariable") // The field is read through its updater.
    private volatile long streams;

    private volatile long memory;
    /** The reference count of this scope in its table. It is guarded by the table. */
    int holders;

    ResourceScope(String kind, Limit limit) {
        this(kind, null, limit);
    }

    ResourceScope(String kind, @Nullable Object key, Limit limit) {
        this.kind = kind;
        this.key = key;
        this.limit = limit;
    }

    /** Returns the human-readable name that appears in refusals. */
    String name() {
        return key == null ? kind : kind + " " + key;
    }

    private static AtomicLongFieldUpdater<ResourceScope> counter(Kind kind) {
        return kind == Kind.CONNECTIONS ? CONNECTIONS : STREAMS;
    }

    private Count limit(Kind kind) {
        return kind == Kind.CONNECTIONS ? limit.connections() : limit.streams();
    }

    /** Adds one connection or stream. Returns null on success, or the refusal. */
    @Nullable
    Refusal add(Kind kind, boolean inbound) {
        AtomicLongFieldUpdater<ResourceScope> counter = counter(kind);
        Count max = limit(kind);
        while (true) {
            long now = counter.get(this);
            long in = now >>> 32;
            long out = now & 0xffffffffL;
            if (inbound ? in >= max.in() : out >= max.out()) {
                return refusal(kind, inbound ? ".in" : ".out", inbound ? in : out, inbound ? max.in() : max.out());
            }
            if (in + out >= max.all()) {
                return refusal(kind, ".all", in + out, max.all());
            }
            if (counter.compareAndSet(this, now, now + (inbound ? IN : OUT))) {
                return null;
            }
        }
    }

    private Refusal refusal(Kind kind, String direction, long used, long max) {
        return new Refusal(name(), (kind == Kind.CONNECTIONS ? "connections" : "streams") + direction, used, 1, max);
    }

    void remove(Kind kind, boolean inbound) {
        counter(kind).addAndGet(this, inbound ? -IN : -OUT);
    }

    /**
     * Reserves memory. Returns null on success, or the refusal.
     *
     * @param share the fraction of the limit that may be in use afterwards, in 256ths
     */
    @Nullable
    Refusal addMemory(long bytes, int share) {
        long max = share >= 256 ? limit.memoryBytes() : (long) (limit.memoryBytes() / 256.0 * share);
        while (true) {
            long now = memory;
            if (bytes > max - now) {
                return new Refusal(name(), "memory", now, bytes, max);
            }
            if (MEMORY.compareAndSet(this, now, now + bytes)) {
                return null;
            }
        }
    }

    void removeMemory(long bytes) {
        MEMORY.addAndGet(this, -bytes);
    }

    long count(Kind kind, boolean inbound) {
        long now = counter(kind).get(this);
        return inbound ? now >>> 32 : now & 0xffffffffL;
    }

    long memory() {
        return memory;
    }
}
