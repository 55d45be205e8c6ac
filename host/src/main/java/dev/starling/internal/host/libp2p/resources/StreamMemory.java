package dev.starling.internal.host.libp2p.resources;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.libp2p.resources.Refusal;
import dev.starling.internal.libp2p.resources.Reservation;
import dev.starling.internal.libp2p.resources.Reserved;
import dev.starling.internal.libp2p.resources.Resources.Priority;
import dev.starling.internal.libp2p.resources.StreamScope;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Accounts in steps for the unread data of one stream, up to the initial window size. Window growth is reserved
 * separately when it happens ({@link StreamResources}). A stream without data reserves nothing. Guarded by the stream's
 * lock.
 */
public final class StreamMemory {
    private static final int STEP_BYTES = 64 << 10;
    /** The step below {@link #STEP_BYTES}, so that a short message does not count as several times its size. */
    private static final int SMALL_STEP_BYTES = 16 << 10;
    /** Amounts up to this size are not counted, because every stream uses that much anyway. */
    private static final int FREE_BYTES = 4 << 10;

    private final StreamScope scope;
    private @Nullable Reservation reservation;
    private long reserved;
    private volatile String refusingScope = "";

    public StreamMemory(StreamScope scope) {
        this.scope = scope;
    }

    /**
     * Reserves memory for this many buffered bytes.
     *
     * @return false if the memory limit is reached
     */
    public boolean reserve(int bytes) {
        int counted = Math.min(bytes, YamuxConfig.Windows.INITIAL_BYTES);
        return counted <= FREE_BYTES || counted <= reserved || grow(counted);
    }

    private boolean grow(int bytes) {
        long step = bytes < STEP_BYTES ? SMALL_STEP_BYTES : STEP_BYTES;
        long wanted = Math.ceilDiv(bytes, step) * step;
        Reservation present = reservation;
        Optional<Refusal> refusal = present == null ? reserveFirst(wanted) : present.resize(wanted, Priority.ALWAYS);
        if (refusal.isPresent()) {
            refusingScope = refusal.get().scope().split(" ", 2)[0];
            return false;
        }
        reserved = wanted;
        return true;
    }

    private Optional<Refusal> reserveFirst(long bytes) {
        Reserved<Reservation> result = scope.reserveMemory(bytes, Priority.ALWAYS);
        reservation = result.granted().orElse(null);
        return result instanceof Reserved.Refused<Reservation>(Refusal refusal)
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /** Returns the kind of scope that last refused memory, such as {@code system}. The caller needs no lock. */
    public String refusingScope() {
        return refusingScope;
    }

    /** Releases the reservation because the buffer is empty or will not be read. */
    public void release() {
        Reservation present = reservation;
        if (present != null) {
            reserved = 0;
            present.release();
            reservation = null;
        }
    }
}
