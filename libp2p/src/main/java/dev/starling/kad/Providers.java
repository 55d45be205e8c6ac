package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadPeer;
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
final class Providers {
    /** The maximum total size of the addresses in one record, which is enough for sixteen typical addresses. */
    private static final int ADDRESS_BYTES_MAX = 1024;

    private record Said(KadPeer peer, Optional<IpAddress> network, long sinceNs) {}

    private final KadConfig.Store config;
    private final int networkMax;
    private final TreeMap<KadKey, Map<PeerId, Said>> held;
    private final Map<PeerId, Integer> ofSender = new HashMap<>();
    private int size;

    /**
     * Creates an empty store.
     *
     * @param networkMax the maximum number of providers of one key in one network
     */
    Providers(KadKey self, KadConfig.Store config, int networkMax) {
        this.config = config;
        this.networkMax = networkMax;
        held = new TreeMap<>(self::compareDistance);
    }

    /** Returns the maximum number of records that one peer may store here. */
    int perSenderMax() {
        return config.providersOfSender();
    }

    int size() {
        return size;
    }

    /** Returns whether the provider has announced this key after the given time. */
    boolean isSince(Bytes multihash, PeerId provider, long sinceNs) {
        Said said = held.getOrDefault(KadKey.of(multihash), Map.of()).get(provider);
        return said != null && said.sinceNs > sinceNs;
    }

    /** Adds or renews a record, and returns whether it was stored. */
    boolean add(Bytes multihash, KadPeer provider, Optional<IpAddress> network, long nowNs) {
        KadKey place = KadKey.of(multihash);
        remove(place, provider.id());
        if (ofSender.getOrDefault(provider.id(), 0) >= config.providersOfSender()) {
            return false;
        }
        Map<PeerId, Said> here = held.get(place);
        if (here != null && network.isPresent()) {
            List<Said> neighbours = here.values().stream()
                    .filter(said -> said.network.equals(network))
                    .toList();
            if (neighbours.size() >= networkMax) {
                remove(place, neighbours.getFirst().peer.id());
            }
        }
        if (here != null && here.size() >= config.providersOfKey()) {
            remove(place, here.keySet().iterator().next());
        }
        while (size >= config.providersMax()) {
            if (held.isEmpty() || held.comparator().compare(place, held.lastKey()) > 0) {
                return false;
            }
            remove(
                    held.lastKey(),
                    held.lastEntry().getValue().keySet().iterator().next());
        }
        held.computeIfAbsent(place, none -> new LinkedHashMap<>())
                .put(provider.id(), new Said(brief(provider), network, nowNs));
        ofSender.merge(provider.id(), 1, Integer::sum);
        size++;
        return true;
    }

    void remove(KadKey place, PeerId provider) {
        Map<PeerId, Said> here = held.get(place);
        if (here != null && here.remove(provider) != null) {
            forgotten(provider);
            if (here.isEmpty()) {
                held.remove(place);
            }
        }
    }

    private static KadPeer brief(KadPeer provider) {
        List<Multiaddr> kept = new ArrayList<>();
        int room = ADDRESS_BYTES_MAX;
        for (Multiaddr address : provider.addresses()) {
            if (address.bytes().length() <= room) {
                room -= address.bytes().length();
                kept.add(address);
            }
        }
        return kept.size() == provider.addresses().size() ? provider : new KadPeer(provider.id(), kept);
    }

    private void forgotten(PeerId provider) {
        size--;
        ofSender.computeIfPresent(provider, (sender, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Returns the providers of a key, most recent first because those are most likely still online. Old records are
     * returned without their addresses, which may have changed.
     */
    List<KadPeer> of(Bytes multihash, long nowNs) {
        return held.getOrDefault(KadKey.of(multihash), Map.of()).values().stream()
                .filter(said -> nowNs - said.sinceNs < config.lifeNs())
                .map(said -> nowNs - said.sinceNs < config.addressesNs()
                        ? said.peer
                        : new KadPeer(said.peer.id(), List.of()))
                .toList()
                .reversed();
    }

    /** Removes the expired records. */
    void sweep(long nowNs) {
        Iterator<Map<PeerId, Said>> keys = held.values().iterator();
        while (keys.hasNext()) {
            Map<PeerId, Said> here = keys.next();
            here.values().removeIf(said -> {
                boolean over = nowNs - said.sinceNs >= config.lifeNs();
                if (over) {
                    forgotten(said.peer.id());
                }
                return over;
            });
            if (here.isEmpty()) {
                keys.remove();
            }
        }
    }
}
