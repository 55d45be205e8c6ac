package dev.starling.internal.http.websocket;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
    /** The reference count of each shared message. Its monitor also guards the total. */
    private final IdentityHashMap<byte[], Integer> shared = new IdentityHashMap<>();

    private long all;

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
        synchronized (shared) {
            return all;
        }
    }

    void add(WebSocketConnection connection) {
        connections.add(connection);
    }

    void remove(WebSocketConnection connection) {
        connections.remove(connection);
    }

    void hold(byte[] message) {
        synchronized (shared) {
            if (message.length < LONG_BYTES || shared.merge(message, 1, Integer::sum) == 1) {
                all += message.length;
            }
        }
    }

    void release(byte[] message) {
        synchronized (shared) {
            if (message.length < LONG_BYTES || shared.merge(message, -1, (a, b) -> a + b == 0 ? null : a + b) == null) {
                all -= message.length;
            }
        }
    }

    /** Adjusts the total by unshared bytes, such as those of a partly received message. */
    void hold(int bytes) {
        synchronized (shared) {
            all += bytes;
        }
    }

    /** Drops connections until the total is within the limit. The caller must not hold a connection's lock. */
    synchronized void enforce() {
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
