package dev.starling.internal.host.libp2p;

import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The application's listeners for connection events. This class is thread-safe. */
final class ConnectionListeners {
    private final LinkLoop hostLoop;
    private final Consumer<RuntimeException> failed;
    private final List<Consumer<? super ConnectionEvent>> all = new CopyOnWriteArrayList<>();

    ConnectionListeners(LinkLoop hostLoop, Consumer<RuntimeException> failed) {
        this.hostLoop = hostLoop;
        this.failed = failed;
    }

    void add(Consumer<? super ConnectionEvent> listener) {
        all.add(listener);
    }

    void remove(Consumer<? super ConnectionEvent> listener) {
        all.remove(listener);
    }

    /** Delivery goes through the host's event loop, so a connection's events stay behind its {@code Opened} event. */
    void publish(ConnectionEvent event) {
        if (all.isEmpty()) {
            return;
        }
        if (hostLoop.inLoop()) {
            deliver(event);
        } else {
            hostLoop.execute(() -> deliver(event));
        }
    }

    /** A listener's exception does not affect the connection, other listeners or the event loop. */
    private void deliver(ConnectionEvent event) {
        for (Consumer<? super ConnectionEvent> listener : all) {
            try {
                listener.accept(event);
            } catch (RuntimeException e) {
                failed.accept(e);
            }
        }
    }
}
