package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores provider records. When the store is full, it evicts a record of the key that is farthest from this node. When
 * one key has too many providers, it evicts the least recently announced one.
 */
final class ProviderStore {
    /** The maximum total size of the addresses in one record, which is enough for sixteen typical addresses. */
    private static final int ADDRESS_BYTES_MAX = 1024;

    private record ProviderRecord(KadPeer peer, Optional<IpAddress> network, long sinceNs) {}

    private final KadConfig.Store config;
    private final int networkMax;
    private final TreeMap<KadKey, Map<PeerId, ProviderRecord>> records;
    private final Map<PeerId, Integer> countBySender = new HashMap<>();
    private int size;
    /** The records that have made room in a full store. */
    long evictions;

    /**
     * Creates an empty store.
     *
     * @param networkMax the maximum number of providers of one key in one network
     */
    ProviderStore(KadKey self, KadConfig.Store config, int networkMax) {
        this.config = config;
        this.networkMax = networkMax;
        records = new TreeMap<>(self::compareDistance);
    }

    /** Returns the maximum number of records that one peer may store here. */
    int perSenderMax() {
        return config.providersPerSender();
    }

    int size() {
        return size;
    }

    /** Returns whether the provider has announced this key after the given time. */
    boolean isStoredAfter(Bytes multihash, PeerId provider, long sinceNs) {
        ProviderRecord entry =
                records.getOrDefault(KadKey.of(multihash), Map.of()).get(provider);
        return entry != null && entry.sinceNs > sinceNs;
    }

    /** Adds or renews a record, and returns whether it was stored. */
    boolean add(Bytes multihash, KadPeer provider, Optional<IpAddress> network, long nowNs) {
        KadKey key = KadKey.of(multihash);
        remove(key, provider.id());
        if (countBySender.getOrDefault(provider.id(), 0) >= config.providersPerSender()) {
            return false;
        }
        Map<PeerId, ProviderRecord> ofKey = records.get(key);
        if (ofKey != null && network.isPresent()) {
            List<ProviderRecord> neighbours = ofKey.values().stream()
                    .filter(entry -> entry.network.equals(network))
                    .toList();
            if (neighbours.size() >= networkMax) {
                remove(key, neighbours.getFirst().peer.id());
            }
        }
        if (ofKey != null && ofKey.size() >= config.providersPerKey()) {
            remove(key, ofKey.keySet().iterator().next());
        }
        while (size >= config.providersMax()) {
            if (records.isEmpty() || records.comparator().compare(key, records.lastKey()) > 0) {
                return false;
            }
            evictions++;
            remove(
                    records.lastKey(),
                    records.lastEntry().getValue().keySet().iterator().next());
        }
        records.computeIfAbsent(key, none -> new LinkedHashMap<>())
                .put(provider.id(), new ProviderRecord(withLimitedAddresses(provider), network, nowNs));
        countBySender.merge(provider.id(), 1, Integer::sum);
        size++;
        return true;
    }

    void remove(KadKey key, PeerId provider) {
        Map<PeerId, ProviderRecord> ofKey = records.get(key);
        if (ofKey != null && ofKey.remove(provider) != null) {
            onRemoved(provider);
            if (ofKey.isEmpty()) {
                records.remove(key);
            }
        }
    }

    private static KadPeer withLimitedAddresses(KadPeer provider) {
        List<Multiaddr> retained = new ArrayList<>();
        int room = ADDRESS_BYTES_MAX;
        for (Multiaddr address : provider.addresses()) {
            if (address.bytes().length() <= room) {
                room -= address.bytes().length();
                retained.add(address);
            }
        }
        return retained.size() == provider.addresses().size() ? provider : new KadPeer(provider.id(), retained);
    }

    private void onRemoved(PeerId provider) {
        size--;
        countBySender.computeIfPresent(provider, (sender, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Returns the providers of a key, most recent first because those are most likely still online. Old records are
     * returned without their addresses, which may have changed.
     */
    List<KadPeer> of(Bytes multihash, long nowNs) {
        return records.getOrDefault(KadKey.of(multihash), Map.of()).values().stream()
                .filter(entry -> nowNs - entry.sinceNs < config.recordTtlNs())
                .map(entry -> nowNs - entry.sinceNs < config.addressTtlNs()
                        ? entry.peer
                        : new KadPeer(entry.peer.id(), List.of()))
                .toList()
                .reversed();
    }

    /** Removes the expired records. */
    void sweep(long nowNs) {
        Iterator<Map<PeerId, ProviderRecord>> keys = records.values().iterator();
        while (keys.hasNext()) {
            Map<PeerId, ProviderRecord> ofKey = keys.next();
            ofKey.values().removeIf(entry -> {
                boolean expired = nowNs - entry.sinceNs >= config.recordTtlNs();
                if (expired) {
                    onRemoved(entry.peer.id());
                }
                return expired;
            });
            if (ofKey.isEmpty()) {
                keys.remove();
            }
        }
    }
}
