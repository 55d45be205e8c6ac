package dev.starling.internal.services;

import dev.starling.internal.host.WaitPoint;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A condition variable for any number of threads, built on the {@link Pending} results of a host. Thread-safe. */
public final class Signal implements WaitPoint {
    private final ProtocolHost host;
    private @Nullable Pending<Boolean> next;

    /** Creates a condition variable in the host's world. */
    public Signal(ProtocolHost host) {
        this.host = host;
    }

    /** {@inheritDoc} The condition is not evaluated again once it has returned true, so it may take what it waits for. */
    @Override
    public boolean await(BooleanSupplier done, Duration timeout) {
        if (done.getAsBoolean()) {
            return true;
        }
        Deadline deadline = new Deadline(host, timeout);
        while (true) {
            // Registering before the check means that no signal is lost.
            Pending<Boolean> signal = register();
            if (done.getAsBoolean()) {
                return true;
            }
            Duration remaining = deadline.remaining();
            if (remaining.isZero()) {
                return false;
            }
            signal.await(remaining);
        }
    }

    private synchronized Pending<Boolean> register() {
        if (next == null) {
            next = host.pending();
        }
        return next;
    }

    @Override
    public void signal() {
        Pending<Boolean> waiting;
        synchronized (this) {
            waiting = next;
            next = null;
        }
        if (waiting != null) {
            waiting.complete(true);
        }
    }
}
