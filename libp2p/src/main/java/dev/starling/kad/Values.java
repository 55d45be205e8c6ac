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
 * Values that others have left here. Where there is no more room the one goes that is farthest from us: others are nearer to it, and have
 * it as well.
 */
final class Values {
    private record Held(KadRecord record, PeerId sender, long untilNs) {
        int bytes() {
            return record.key().length() + record.value().length();
        }
    }

    private final KadConfig.Store config;
    /** By their places, nearest first. */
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

    /** Whether what is kept under the key was left after that moment. */
    boolean isSince(Bytes key, long sinceNs) {
        Held found = held.get(KadKey.of(key));
        return found != null && found.untilNs - config.lifeNs() > sinceNs;
    }

    /** Whether it is kept now; the caller has found it better than what was there. */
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

    /** Lets go of what has been here for too long. */
    void sweep(long nowNs) {
        held.entrySet().stream()
                .filter(one -> one.getValue().untilNs <= nowNs)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }
}
