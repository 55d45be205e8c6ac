package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The changes that are not durable yet: the latest change of each packet, oldest first, up to a size limit. */
final class WriteBacklog {
    /** The memory overhead of an entry. */
    private static final int ENTRY_BYTES = 128;

    private final long bytesMax;
    private final LinkedHashMap<Bytes, Optional<byte[]>> changes = new LinkedHashMap<>();
    private long bytes;
    private long dropped;

    WriteBacklog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void put(Bytes packetId, byte[] datagram) {
        replace(packetId, Optional.of(datagram));
    }

    /**
     * Queues a removal.
     *
     * @param written whether the packet may be on disk, so that the removal must be written too
     */
    void remove(Bytes packetId, boolean written) {
        if (written) {
            replace(packetId, Optional.empty());
        } else {
            forget(packetId);
        }
    }

    private void replace(Bytes packetId, Optional<byte[]> change) {
        forget(packetId);
        changes.put(packetId, change);
        bytes += cost(change);
    }

    private void forget(Bytes packetId) {
        Optional<byte[]> before = changes.remove(packetId);
        if (before != null) {
            bytes -= cost(before);
        }
    }

    private static int cost(Optional<byte[]> change) {
        return ENTRY_BYTES + change.map(datagram -> datagram.length).orElse(0);
    }

    /** Drops the oldest changes beyond the limit. Called while writes are failing. */
    void trim() {
        var oldest = changes.entrySet().iterator();
        while (bytes > bytesMax && oldest.hasNext()) {
            Optional<byte[]> change = oldest.next().getValue();
            bytes -= cost(change);
            dropped += change.isPresent() ? 1 : 0;
            oldest.remove();
        }
    }

    /** Returns the changes in order. A value is the datagram, or empty for a removal. */
    Set<Map.Entry<Bytes, Optional<byte[]>>> entries() {
        return changes.entrySet();
    }

    void clear() {
        changes.clear();
        bytes = 0;
    }

    int size() {
        return changes.size();
    }

    /** Returns the number of dropped packets. */
    long dropped() {
        return dropped;
    }
}
