package dev.starling.internal.sockets.tcp;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pending inbound WebSocket handshakes. At the limit the oldest is evicted, because an honest client needs one
 * round trip while a slow flood never completes. Thread-safe.
 */
final class UpgradeQueue {
    private final Set<ServerUpgrade> inOrder = new LinkedHashSet<>();
    private final int max;

    UpgradeQueue(int max) {
        this.max = max;
    }

    void add(ServerUpgrade upgrade) {
        ServerUpgrade oldest = enter(upgrade);
        if (oldest != null) {
            oldest.evict();
        }
    }

    private synchronized @Nullable ServerUpgrade enter(ServerUpgrade upgrade) {
        inOrder.add(upgrade);
        if (inOrder.size() <= max) {
            return null;
        }
        ServerUpgrade oldest = inOrder.iterator().next();
        inOrder.remove(oldest);
        return oldest;
    }

    synchronized void remove(ServerUpgrade upgrade) {
        inOrder.remove(upgrade);
    }
}
