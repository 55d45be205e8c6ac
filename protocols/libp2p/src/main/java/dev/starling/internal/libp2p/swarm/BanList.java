package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The temporary bans of peer ids and IP prefixes. If a table is full, the ban that expires first is evicted. */
final class BanList {
    private final int capacity;
    private final Map<PeerId, Long> peers = new LinkedHashMap<>();
    /** The banned prefixes by length. A lookup probes once for each length in use. */
    private final TreeMap<Integer, Map<IpPrefix, Long>> prefixes = new TreeMap<>();

    private int prefixCount;

    BanList(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Bans a peer.
     *
     * @param durationNs the duration of the ban; 0 lifts it
     */
    void banPeer(PeerId peer, long durationNs, long nowNs) {
        peers.remove(peer);
        if (durationNs > 0) {
            peers.values().removeIf(until -> until <= nowNs);
            if (peers.size() >= capacity) {
                peers.remove(first(peers));
            }
            peers.put(peer, until(durationNs, nowNs));
        }
    }

    /**
     * Bans an IP prefix.
     *
     * @param durationNs the duration of the ban; 0 lifts it
     */
    void banPrefix(IpPrefix prefix, long durationNs, long nowNs) {
        remove(prefix);
        if (durationNs > 0) {
            sweep(nowNs);
            if (prefixCount >= capacity) {
                prefixes.values().stream()
                        .flatMap(sameLength -> sameLength.entrySet().stream())
                        .min(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .ifPresent(this::remove);
            }
            prefixes.computeIfAbsent(length(prefix), bits -> new LinkedHashMap<>())
                    .put(prefix, until(durationNs, nowNs));
            prefixCount++;
        }
    }

    private void remove(IpPrefix prefix) {
        Map<IpPrefix, Long> sameLength = prefixes.get(length(prefix));
        if (sameLength != null && sameLength.remove(prefix) != null) {
            prefixCount--;
            if (sameLength.isEmpty()) {
                prefixes.remove(length(prefix));
            }
        }
    }

    private void sweep(long nowNs) {
        Iterator<Map<IpPrefix, Long>> lengths = prefixes.values().iterator();
        while (lengths.hasNext()) {
            Map<IpPrefix, Long> sameLength = lengths.next();
            int before = sameLength.size();
            sameLength.values().removeIf(until -> until <= nowNs);
            prefixCount -= before - sameLength.size();
            if (sameLength.isEmpty()) {
                lengths.remove();
            }
        }
    }

    /** Returns the table key of a prefix length. IPv4 and IPv6 use separate ranges. */
    private static int length(IpPrefix prefix) {
        return prefix.address().v4() ? prefix.bits() : 1000 + prefix.bits();
    }

    private static <K> K first(Map<K, Long> bans) {
        return Collections.min(bans.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private static long until(long durationNs, long nowNs) {
        return durationNs > Env.NEVER - Math.max(0, nowNs) ? Env.NEVER : nowNs + durationNs;
    }

    boolean isBanned(PeerId peer, long nowNs) {
        Long until = peers.get(peer);
        return until != null && until > nowNs;
    }

    boolean isBanned(IpAddress ip, long nowNs) {
        for (Map.Entry<Integer, Map<IpPrefix, Long>> sameLength : prefixes.entrySet()) {
            int length = sameLength.getKey();
            boolean v4 = length < 1000;
            if (v4 == ip.v4()) {
                Long until = sameLength.getValue().get(IpPrefix.of(ip, v4 ? length : length - 1000));
                if (until != null && until > nowNs) {
                    return true;
                }
            }
        }
        return false;
    }

    int size() {
        return peers.size() + prefixCount;
    }
}
