package dev.starling.internal.host.libp2p;

import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a new connection's inbound streams until the host has checked its gate, bans and limits, which happens on another event
 * loop. Flow control bounds the queue, because held data returns no credit. Runs on the connection's event loop.
 */
final class AdmissionQueue {
    private volatile boolean admitted;
    private @Nullable Runnable deferredClose;
    private @Nullable List<ConnectionOutput> held;

    /** Records the host's decision. May be called from any thread. */
    public void admit() {
        admitted = true;
    }

    /** Queues an output if it is an early stream or follows one, and returns whether it did. */
    public boolean holds(ConnectionOutput output) {
        if (held == null && output instanceof ConnectionOutput.Accepted && !admitted) {
            held = new ArrayList<>();
        }
        if (held == null) {
            return false;
        }
        held.add(
                output instanceof ConnectionOutput.Data(long stream, ByteBuffer data)
                        ? new ConnectionOutput.Data(
                                stream,
                                ByteBuffer.allocate(data.remaining()).put(data).flip())
                        : output);
        return true;
    }

    /** Removes the queued outputs. */
    public List<ConnectionOutput> take() {
        List<ConnectionOutput> all = held == null ? List.of() : held;
        held = null;
        return all;
    }

    /** Holds back the close of the link if streams are queued, because their data may be complete. Returns whether it did. */
    public boolean defersClose(Runnable close) {
        if (held != null) {
            deferredClose = close;
        }
        return held != null;
    }

    /** Called once the connection has been admitted or aborted. */
    public void runDeferredClose() {
        Runnable close = deferredClose;
        deferredClose = null;
        if (close != null) {
            close.run();
        }
    }
}
