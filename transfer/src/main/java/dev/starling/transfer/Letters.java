package dev.starling.transfer;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What some threads leave for one that waits, in the manner of the world they live in. */
final class Letters<T> {
    static final Duration FOREVER = Duration.ofDays(3650);

    private final ProtocolHost host;
    private final Deque<T> waiting = new ArrayDeque<>();
    private @Nullable Pending<Boolean> woken;

    Letters(ProtocolHost host) {
        this.host = host;
    }

    void put(T letter) {
        Pending<Boolean> reader;
        synchronized (waiting) {
            waiting.add(letter);
            reader = woken;
            woken = null;
        }
        if (reader != null) {
            reader.complete(true);
        }
    }

    /** Waits for the next one, so long at most. */
    Optional<T> next(Duration atMost) {
        Pending<Boolean> reader;
        synchronized (waiting) {
            if (!waiting.isEmpty()) {
                return Optional.of(waiting.remove());
            }
            reader = host.pending();
            woken = reader;
        }
        reader.await(atMost);
        synchronized (waiting) {
            return Optional.ofNullable(waiting.poll());
        }
    }

    T next() {
        while (true) {
            Optional<T> letter = next(FOREVER);
            if (letter.isPresent()) {
                return letter.get();
            }
        }
    }
}
