package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.peer.ProtocolStore;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Stores a bound on the sequence numbers of published messages, so that the next run continues above it even if the clock has been set
 * back. The stored form is the bound as eight big-endian bytes.
 */
final class SequenceReservation {
    /**
     * The distance of the bound from the clock, as which the numbers count nanoseconds. A publisher writes at most once in half of this
     * time. After a quick restart, the numbers are this far in the future, which receivers still treat as timestamps.
     */
    private static final long AHEAD_NS = 60 * SECOND;

    private static final long MESSAGES = 1_000_000;

    private final ProtocolStore store;
    private long bound;

    /** May block while it reads the store. */
    SequenceReservation(ProtocolStore store) {
        this.store = store;
        bound = decode(store.readBlob());
    }

    private static long decode(Bytes stored) {
        return stored.length() < Long.BYTES
                ? 0
                : ByteBuffer.wrap(stored.toArray()).getLong();
    }

    /** Passes the bound of earlier runs to a callback now, and again on the event loop if the store could read it only later. */
    void restore(Executor loop, long epochMs, LongConsumer continueAfter) {
        // After a quick restart, the start follows the clock. A restored backup would otherwise repeat the numbers of
        // the run after that backup.
        long clockNs = epochMs * MS;
        continueAfter.accept(bound > clockNs ? Math.max(bound, clockNs + AHEAD_NS) : bound);
        InternalProtocolStore.of(store)
                .onLateBlob((stored, merged) -> loop.execute(() -> {
                    continueAfter.accept(decode(stored));
                    write(Math.max(bound, decode(stored)));
                    merged.run();
                }));
    }

    /** Numbers that are ahead of the clock grow by one for each message, so quick restarts barely move them further ahead. */
    void onUsed(long number, long epochMs) {
        long clockNs = epochMs * MS;
        if (number > 0 && (number > bound - MESSAGES / 2 || clockNs > bound - AHEAD_NS / 2)) {
            write(Math.max(number + MESSAGES, clockNs + AHEAD_NS));
        }
    }

    private void write(long value) {
        bound = value;
        store.writeBlob(
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array()));
    }
}
