package dev.starling.internal.http.websocket;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that a server's WebSocket connections use for queued and partly received messages. There is a limit
 * per connection and a total limit. When the total is exceeded, the connection that holds the most is dropped.
 * Thread-safe.
 */
public final class MemoryBudget {
    /** A message of at least this size is counted once, however many queues share its array. */
    private static final int LONG_BYTES = 4 << 10;

    private final int eachMax;
    private final long allMax;
    private final Set<WebSocketConnection> connections = ConcurrentHashMap.newKeySet();
    /** The reference count of each shared message, guarded by its own monitor. */
    private final IdentityHashMap<byte[], Integer> shared = new IdentityHashMap<>();

    private final AtomicLong all = new AtomicLong();

    /**
     * Creates a budget.
     *
     * @param allMax the total limit in bytes
     */
    public MemoryBudget(int eachMax, long allMax) {
        this.eachMax = eachMax;
        this.allMax = allMax;
    }

    int eachMax() {
        return eachMax;
    }

    /** Returns the bytes in use. */
    public long bytes() {
        return all.get();
    }

    void add(WebSocketConnection connection) {
        connections.add(connection);
    }

    void remove(WebSocketConnection connection) {
        connections.remove(connection);
    }

    void hold(byte[] message) {
        if (message.length < LONG_BYTES || addReferences(message, 1) == 1) {
            hold(message.length);
        }
    }

    void release(byte[] message) {
        if (message.length < LONG_BYTES || addReferences(message, -1) == 0) {
            hold(-message.length);
        }
    }

    private int addReferences(byte[] message, int more) {
        synchronized (shared) {
            Integer count = shared.merge(message, more, (a, b) -> a + b == 0 ? null : a + b);
            return count == null ? 0 : count;
        }
    }

    /** Adjusts the total by unshared bytes, such as those of a partly received message. */
    void hold(int bytes) {
        all.addAndGet(bytes);
    }

    /** Drops connections until the total is within the limit. The caller must not hold a connection's lock. */
    void enforce() {
        if (bytes() > allMax) {
            dropLargest();
        }
    }

    private synchronized void dropLargest() {
        // A dropped connection holds its memory for a moment longer, so it is not counted.
        while (bytes()
                        - connections.stream()
                                .mapToLong(WebSocketConnection::heldAfterDrop)
                                .sum()
                > allMax) {
            Optional<WebSocketConnection> most = connections.stream()
                    .filter(connection -> connection.held() > 0)
                    .max(Comparator.comparingInt(WebSocketConnection::held));
            if (most.isEmpty()) {
                return;
            }
            most.get().dropAsTooSlow();
        }
    }
}
