package dev.starling.dht;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.topics.Discovery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Discovers peers through the DHT. As in go-libp2p, each peer announces itself as a provider of the SHA-256 hash of a
 * shared name. Runs on the host's event loop.
 */
final class DhtDiscovery implements Discovery {
    /**
     * The backoff between lookups. A lookup queries dozens of nodes, and peers that join later find this one
     * anyway.
     */
    private static final Backoff BACKOFF = Backoff.exponential(5 * SECOND, 600 * SECOND);

    /**
     * The interval between announcements. Nodes return the newest providers first, and some serve addresses for only
     * this long.
     */
    private static final long REANNOUNCE_NS = 1800 * SECOND;

    /** The step of the backoff after a partition has healed. The other part needs some time to announce itself. */
    private static final int LOOKUPS_AFTER_MERGE = 3;

    private static final int FIRST = 10;
    private static final int LAST = 4;

    private static final class NameState {
        final Bytes key;
        /** The addresses that were last announced, and the time at which the announcement must be renewed. */
        List<Multiaddr> announced = List.of();

        long announcedUntilNs;
        boolean announcing;
        long nextLookupNs = Long.MIN_VALUE;
        int lookups;
        long merges;

        NameState(String name) {
            key = Multihash.sha2_256(Bytes.wrap(Hashes.sha256(Bytes.utf8(name).backingArray())))
                    .bytes();
        }
    }

    private final DhtService service;
    private final Map<String, NameState> names = new HashMap<>();

    DhtDiscovery(DhtService service) {
        this.service = service;
    }

    @Override
    public void discover(String name, Consumer<? super PeerId> found) {
        NameState state = names.computeIfAbsent(name, NameState::new);
        long nowNs = service.host().eventLoop().nowNs();
        announce(state, nowNs);
        if (state.merges != service.merges()) {
            state.merges = service.merges();
            state.lookups = Math.min(state.lookups, LOOKUPS_AFTER_MERGE);
            state.nextLookupNs = nowNs;
        }
        if (nowNs >= state.nextLookupNs) {
            state.nextLookupNs = nowNs + BACKOFF.delayNs(++state.lookups);
            search(state.key, peer -> {
                service.addToPeerStore(peer);
                found.accept(peer.id());
            });
        }
    }

    /**
     * Uses the first and the last providers found. If malicious nodes surround a key, the honest nodes beyond them
     * respond last.
     */
    private void search(Bytes key, Consumer<KadPeer> take) {
        List<KadPeer> providers = new ArrayList<>();
        service.begin(
                new KadWish.FindProviders(key),
                event -> {
                    if (event instanceof DhtEvent.Provider(KadPeer peer)) {
                        providers.add(peer);
                        if (providers.size() <= FIRST) {
                            take.accept(peer);
                        }
                    } else if (event instanceof DhtEvent.Done) {
                        providers.stream()
                                .skip(Math.max(FIRST, providers.size() - LAST))
                                .forEach(take);
                    }
                },
                DhtEvent.Done::peers);
    }

    /** Announces this peer if its addresses have changed or the last announcement is about to expire. */
    private void announce(NameState state, long nowNs) {
        List<Multiaddr> addresses = service.addresses();
        if (state.announcing
                || addresses.isEmpty()
                || (addresses.equals(state.announced) && nowNs < state.announcedUntilNs)) {
            return;
        }
        state.announcing = true;
        service.begin(
                new KadWish.Provide(state.key),
                event -> {
                    if (event instanceof DhtEvent.Done) {
                        state.announced = addresses;
                        state.announcedUntilNs = nowNs + Math.min(REANNOUNCE_NS, service.addressTtlNs());
                    }
                    state.announcing &= !(event instanceof DhtEvent.Done || event instanceof DhtEvent.Failed);
                },
                DhtEvent.Done::peers);
    }

    /** Stops announcing. Records on other nodes remain until they expire. */
    @Override
    public void leave(String name) {
        NameState state = names.remove(name);
        if (state != null) {
            service.withdraw(new KadWish.Provide(state.key));
        }
    }
}
