package dev.starling.net.websocket;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the connections of a server hold in memory for others who are slow: messages that wait to be sent, and those of which a part has come.
 * Each may hold so much, and all together; when that is too much, whoever holds the most is let go. From any thread.
 */
public final class Backlog {
    /** Longer messages are counted once, however many wait for them: they are the same array. */
    private static final int LONG_BYTES = 4 << 10;

    private final int eachMax;
    private final long allMax;
    private final Set<WebSocketConnection> connections = ConcurrentHashMap.newKeySet();
    /** How many wait for each; guarded by itself, as the sum is. */
    private final IdentityHashMap<byte[], Integer> shared = new IdentityHashMap<>();

    private long all;

    /** @param allMax of all connections together, in bytes */
    public Backlog(int eachMax, long allMax) {
        this.eachMax = eachMax;
        this.allMax = allMax;
    }

    int eachMax() {
        return eachMax;
    }

    /** Bytes that are held now. */
    public long bytes() {
        synchronized (shared) {
            return all;
        }
    }

    void joins(WebSocketConnection connection) {
        connections.add(connection);
    }

    void leaves(WebSocketConnection connection) {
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

    /** So many bytes more, or less, that nobody shares, as those of a message that is still coming. */
    void hold(int bytes) {
        synchronized (shared) {
            all += bytes;
        }
    }

    /** Lets go whom it takes; by nobody who holds a lock of a connection's. */
    synchronized void relieve() {
        // Those who were let go hold what they are being sent for a moment more.
        while (bytes()
                        - connections.stream()
                                .mapToLong(WebSocketConnection::heldForNothing)
                                .sum()
                > allMax) {
            Optional<WebSocketConnection> most = connections.stream()
                    .filter(connection -> connection.held() > 0)
                    .max(Comparator.comparingInt(WebSocketConnection::held));
            if (most.isEmpty()) {
                return;
            }
            most.get().leaveBehind();
        }
    }
}
