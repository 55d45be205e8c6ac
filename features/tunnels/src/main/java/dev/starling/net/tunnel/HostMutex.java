package dev.starling.net.tunnel;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A fair, reentrant mutex that waits through the peer's world, so that its holder may block in a simulation. */
final class HostMutex {
    private final ProtocolHost host;
    private final AtomicReference<@Nullable Pending<Boolean>> lastRelease = new AtomicReference<>();
    private volatile @Nullable Thread holder;

    HostMutex(ProtocolHost host) {
        this.host = host;
    }

    <T> T locked(Supplier<T> action) {
        if (Thread.currentThread().equals(holder)) {
            return action.get();
        }
        Pending<Boolean> release = host.pending();
        Pending<Boolean> previous = lastRelease.getAndSet(release);
        if (previous != null) {
            try {
                previous.await(ChronoUnit.FOREVER.getDuration());
            } catch (RuntimeException interrupted) {
                previous.onValue(release::complete);
                throw interrupted;
            }
        }
        holder = Thread.currentThread();
        try {
            return action.get();
        } finally {
            holder = null;
            release.complete(true);
        }
    }
}
