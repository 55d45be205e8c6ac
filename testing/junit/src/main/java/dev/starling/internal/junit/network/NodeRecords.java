package dev.starling.internal.junit.network;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The provider records and values of one node. They do not expire, and they exist before the node has started. */
final class NodeRecords {
    private static final int KEYS_MAX = 10_000;
    private static final int PROVIDERS_OF_KEY_MAX = 100;

    private final Map<Bytes, Map<PeerId, KadPeer>> providers = BoundedMap.fifo(KEYS_MAX);
    private final Map<Bytes, KadRecord> values = BoundedMap.fifo(KEYS_MAX);

    void addProvider(Bytes multihash, KadPeer provider) {
        providers
                .computeIfAbsent(multihash, first -> BoundedMap.fifo(PROVIDERS_OF_KEY_MAX))
                .put(provider.id(), provider);
    }

    List<KadPeer> providers(Bytes multihash) {
        return List.copyOf(providers.getOrDefault(multihash, Map.of()).values());
    }

    /**
     * Stores a value.
     *
     * @throws IllegalArgumentException if the value is invalid, or older than the stored one
     */
    void put(KadRecord record, long epochMs) {
        Validators.DEFAULT.check(record.key(), record.value(), epochMs);
        KadRecord stored = values.get(record.key());
        if (stored != null && Validators.DEFAULT.isBetter(record.key(), stored.value(), record.value())) {
            throw new IllegalArgumentException("a newer value is stored");
        }
        values.put(record.key(), record);
    }

    Optional<KadRecord> value(Bytes key) {
        return Optional.ofNullable(values.get(key));
    }
}
