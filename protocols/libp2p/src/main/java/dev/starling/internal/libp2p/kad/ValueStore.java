package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores DHT values. When the store is full, it evicts the value whose key is farthest from this node, because closer
 * nodes also hold that value.
 */
final class ValueStore {
    private record StoredValue(KadRecord record, PeerId sender, long untilNs) {
        int bytes() {
            return record.key().length() + record.value().length();
        }
    }

    private final KadConfig.Store config;
    /** The values by Kademlia key, nearest first. */
    private final TreeMap<KadKey, StoredValue> values;

    private final Map<PeerId, Integer> countBySender = new HashMap<>();
    private int bytes;
    /** The values that have made room in a full store. */
    long evictions;

    ValueStore(KadKey self, KadConfig.Store config) {
        this.config = config;
        values = new TreeMap<>(self::compareDistance);
    }

    int size() {
        return values.size();
    }

    Optional<KadRecord> get(Bytes key, long nowNs) {
        StoredValue found = values.get(KadKey.of(key));
        return found == null || found.untilNs <= nowNs ? Optional.empty() : Optional.of(found.record);
    }

    /** Returns whether the value of the key was stored after the given time. */
    boolean isStoredAfter(Bytes key, long sinceNs) {
        StoredValue found = values.get(KadKey.of(key));
        return found != null && found.untilNs - config.recordTtlNs() > sinceNs;
    }

    /**
     * Stores a value if the limits permit, and returns whether it did. The caller has checked that the value may
     * replace the existing one.
     */
    boolean put(KadRecord record, PeerId sender, long nowNs) {
        KadKey kadKey = KadKey.of(record.key());
        StoredValue fresh = new StoredValue(record, sender, nowNs + config.recordTtlNs());
        StoredValue before = values.get(kadKey);
        boolean another = before == null || !before.sender.equals(sender);
        if (another && countBySender.getOrDefault(sender, 0) >= config.valuesPerSender()) {
            return false;
        }
        remove(kadKey);
        while (bytes + fresh.bytes() > config.valueBytesMax()) {
            if (values.isEmpty() || values.comparator().compare(kadKey, values.lastKey()) > 0) {
                return false;
            }
            evictions++;
            remove(values.lastKey());
        }
        values.put(kadKey, fresh);
        bytes += fresh.bytes();
        countBySender.merge(sender, 1, Integer::sum);
        return true;
    }

    private void remove(KadKey kadKey) {
        StoredValue removed = values.remove(kadKey);
        if (removed != null) {
            bytes -= removed.bytes();
            countBySender.computeIfPresent(removed.sender, (sender, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Removes the expired values. */
    void sweep(long nowNs) {
        values.entrySet().stream()
                .filter(one -> one.getValue().untilNs <= nowNs)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }
}
