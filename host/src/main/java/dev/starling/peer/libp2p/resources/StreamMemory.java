package dev.starling.peer.libp2p.resources;

import dev.starling.mux.YamuxConfig;
import dev.starling.resources.Reservation;
import dev.starling.resources.Resources.Priority;
import dev.starling.resources.StreamScope;
import org.jspecify.annotations.Nullable;

/**
 * Accounts in steps for the unread data of one stream, up to the initial window size. Window growth is reserved
 * separately when it happens ({@link StreamResources}). A stream without data reserves nothing. Guarded by the stream's
 * lock.
 */
public final class StreamMemory {
    private static final int STEP_BYTES = 64 << 10;
    /** Amounts up to this size are not counted, because every stream uses that much anyway. */
    private static final int FREE_BYTES = 4 << 10;

    private final StreamScope scope;
    private @Nullable Reservation reservation;
    private long reserved;

    public StreamMemory(StreamScope scope) {
        this.scope = scope;
    }

    /**
     * Reserves memory for this many buffered bytes.
     *
     * @return false if the memory limit is reached
     */
    public boolean reserve(int bytes) {
        int counted = Math.min(bytes, YamuxConfig.Windows.FIRST_BYTES);
        return counted <= FREE_BYTES || counted <= reserved || grow(counted);
    }

    private boolean grow(int bytes) {
        long wanted = (bytes + STEP_BYTES - 1L) / STEP_BYTES * STEP_BYTES;
        Reservation present = reservation;
        boolean granted;
        if (present == null) {
            present = scope.reserveMemory(wanted, Priority.ALWAYS).granted().orElse(null);
            reservation = present;
            granted = present != null;
        } else {
            granted = present.resize(wanted, Priority.ALWAYS).isEmpty();
        }
        if (granted) {
            reserved = wanted;
        }
        return granted;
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
