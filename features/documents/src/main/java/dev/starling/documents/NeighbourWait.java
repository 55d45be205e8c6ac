package dev.starling.documents;

import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Waits on a thread of its own until a topic has a neighbour, for messages that have found none. This class is thread-safe. */
final class NeighbourWait {
    /** It spans several ticks, so a neighbour that comes later counts as new even if it was there before. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ProtocolHost host;
    private final Topic topic;
    private final Consumer<Boolean> ended;
    private final AtomicBoolean waiting = new AtomicBoolean();
    private volatile boolean closed;

    /** @param ended called with true if a neighbour has come */
    NeighbourWait(ProtocolHost host, Topic topic, Consumer<Boolean> ended) {
        this.host = host;
        this.topic = topic;
        this.ended = ended;
    }

    /** Starts a wait unless one is running. It does not block. */
    void start() {
        if (!closed && !waiting.getAndSet(true)) {
            host.spawn("document neighbour", this::await);
        }
    }

    private void await() {
        try {
            boolean found = topic.awaitPeers(1, TIMEOUT);
            waiting.set(false);
            ended.accept(found);
        } catch (PeerException peerClosed) {
            // The document ends with its peer.
        }
    }

    /** Prevents further waits. A running one ends with the topic. */
    void close() {
        closed = true;
    }
}
