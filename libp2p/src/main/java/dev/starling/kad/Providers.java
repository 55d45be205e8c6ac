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
 * Who has said to have what. Where there is no more room, what is farthest from us goes; where one key has too many providers, the one that
 * has not said so for longest.
 */
final class Providers {
    /** Of one entry; sixteen ordinary addresses have room. */
    private static final int ADDRESS_BYTES_MAX = 1024;

    private record Said(KadPeer peer, Optional<IpAddress> network, long sinceNs) {}

    private final KadConfig.Store config;
    private final int networkMax;
    private final TreeMap<KadKey, Map<PeerId, Said>> held;
    private final Map<PeerId, Integer> ofSender = new HashMap<>();
    private int size;

    /** @param networkMax how many providers of one key may be in one network */
    Providers(KadKey self, KadConfig.Store config, int networkMax) {
        this.config = config;
        this.networkMax = networkMax;
        held = new TreeMap<>(self::compareDistance);
    }

    /** The most records that one peer may store here. */
    int perSenderMax() {
        return config.providersOfSender();
    }

    int size() {
        return size;
    }

    /** Whether this peer has said so after that moment. */
    boolean isSince(Bytes multihash, PeerId provider, long sinceNs) {
        Said said = held.getOrDefault(KadKey.of(multihash), Map.of()).get(provider);
        return said != null && said.sinceNs > sinceNs;
    }

    /** Whether it is remembered now. */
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

    /** Who has it, the latest first, who is most likely there still; after a while without addresses, which may have changed. */
    List<KadPeer> of(Bytes multihash, long nowNs) {
        return held.getOrDefault(KadKey.of(multihash), Map.of()).values().stream()
                .filter(said -> nowNs - said.sinceNs < config.lifeNs())
                .map(said -> nowNs - said.sinceNs < config.addressesNs()
                        ? said.peer
                        : new KadPeer(said.peer.id(), List.of()))
                .toList()
                .reversed();
    }

    /** Lets go of what has been said too long ago. */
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
