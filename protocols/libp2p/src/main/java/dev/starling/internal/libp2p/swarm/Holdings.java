package dev.starling.internal.libp2p.swarm;

import dev.starling.encoding.PeerId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The number of connections that each network group, address and peer holds. Relayed connections count as one address. */
final class Holdings {
    /** The holdings of one connection's network group, address and peer. */
    record Share(int ofGroup, int ofAddress, int ofPeer) {
        static final Comparator<Share> ORDER = Comparator.comparingInt(Share::ofGroup)
                .thenComparingInt(Share::ofAddress)
                .thenComparingInt(Share::ofPeer);
    }

    private final Map<Optional<IpPrefix>, Integer> groups = new HashMap<>();
    private final Map<Optional<IpPrefix>, Integer> addresses = new HashMap<>();
    private final Map<PeerId, Integer> peers = new HashMap<>();

    Holdings(Collection<ConnectionEntry> all) {
        all.forEach(this::add);
    }

    void add(ConnectionEntry entry) {
        groups.merge(entry.group, 1, Integer::sum);
        addresses.merge(entry.subscriber, 1, Integer::sum);
        peers.merge(entry.peer, 1, Integer::sum);
    }

    Share of(ConnectionEntry entry) {
        return new Share(
                groups.getOrDefault(entry.group, 0),
                addresses.getOrDefault(entry.subscriber, 0),
                peers.getOrDefault(entry.peer, 0));
    }

    /** Returns whether the holder of one connection has more than twice as many as that of another, at the level at which they differ. */
    boolean outweighs(ConnectionEntry one, ConnectionEntry other) {
        if (!one.group.equals(other.group)) {
            return of(one).ofGroup > 2 * of(other).ofGroup;
        }
        return one.subscriber.equals(other.subscriber)
                ? of(one).ofPeer > 2 * of(other).ofPeer
                : of(one).ofAddress > 2 * of(other).ofAddress;
    }
}
