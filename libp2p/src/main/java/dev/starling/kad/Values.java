package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores DHT values. When the store is full, it evicts the value whose key is farthest from this node, because closer
 * nodes also hold that value.
 */
final class Values {
    private record Held(KadRecord record, PeerId sender, long untilNs) {
        int bytes() {
            return record.key().length() + record.value().length();
        }
    }

    private final KadConfig.Store config;
    /** The values by Kademlia key, nearest first. */
    private final TreeMap<KadKey, Held> held;

    private final Map<PeerId, Integer> ofSender = new HashMap<>();
    private int bytes;

    Values(KadKey self, KadConfig.Store config) {
        this.config = config;
        held = new TreeMap<>(self::compareDistance);
    }

    int size() {
        return held.size();
    }

    Optional<KadRecord> get(Bytes key, long nowNs) {
        Held found = held.get(KadKey.of(key));
        return found == null || found.untilNs <= nowNs ? Optional.empty() : Optional.of(found.record);
    }

    /** Returns whether the value of the key was stored after the given time. */
    boolean isSince(Bytes key, long sinceNs) {
        Held found = held.get(KadKey.of(key));
        return found != null && found.untilNs - config.lifeNs() > sinceNs;
    }

    /**
     * Stores a value if the limits permit, and returns whether it did. The caller has checked that the value may
     * replace the existing one.
     */
    boolean put(KadRecord record, PeerId sender, long nowNs) {
        KadKey place = KadKey.of(record.key());
        Held fresh = new Held(record, sender, nowNs + config.lifeNs());
        Held before = held.get(place);
        boolean another = before == null || !before.sender.equals(sender);
        if (another && ofSender.getOrDefault(sender, 0) >= config.valuesOfSender()) {
            return false;
        }
        remove(place);
        while (bytes + fresh.bytes() > config.valueBytesMax()) {
            if (held.isEmpty() || held.comparator().compare(place, held.lastKey()) > 0) {
                return false;
            }
            remove(held.lastKey());
        }
        held.put(place, fresh);
        bytes += fresh.bytes();
        ofSender.merge(sender, 1, Integer::sum);
        return true;
    }

    private void remove(KadKey place) {
        Held gone = held.remove(place);
        if (gone != null) {
            bytes -= gone.bytes();
            ofSender.computeIfPresent(gone.sender, (sender, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Removes the expired values. */
    void sweep(long nowNs) {
        held.entrySet().stream()
                .filter(one -> one.getValue().untilNs <= nowNs)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }
}
