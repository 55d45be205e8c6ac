package dev.starling.programs.jobs;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** What one thread does for others, in order. Safe to use from any thread. */
final class Mailbox<T> {
    private static final Duration LONG = Duration.ofHours(1);

    private final ProtocolHost host;
    private final ArrayDeque<T> waiting = new ArrayDeque<>();
    private @Nullable Pending<Boolean> wake;
    private boolean closed;

    Mailbox(ProtocolHost host) {
        this.host = host;
    }

    /** Never waits. Returns how many there are now. */
    int put(T thing) {
        Pending<Boolean> woken;
        int size;
        synchronized (waiting) {
            if (closed) {
                return 0;
            }
            waiting.add(thing);
            size = waiting.size();
            woken = wake;
        }
        if (woken != null) {
            woken.complete(true);
        }
        return size;
    }

    /** Waits for the next one; null when it is closed and nothing is left. */
    @Nullable
    T next() {
        while (true) {
            Pending<Boolean> woken = host.pending();
            synchronized (waiting) {
                T thing = waiting.poll();
                if (thing != null || closed) {
                    return thing;
                }
                wake = woken;
            }
            woken.await(LONG);
        }
    }

    /** Nothing more comes; what is in it is still taken out. */
    void close() {
        Pending<Boolean> woken;
        synchronized (waiting) {
            closed = true;
            woken = wake;
        }
        if (woken != null) {
            woken.complete(true);
        }
    }
}
