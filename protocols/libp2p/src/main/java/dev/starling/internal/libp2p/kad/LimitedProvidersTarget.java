package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds a limited number of providers without letting one node choose them. A provider is accepted as soon as two nodes
 * have named it, which happens quickly because a record is stored on 20 nodes. If the search ends with too few
 * providers, the rest are taken from the nodes' responses in round-robin order.
 */
final class LimitedProvidersTarget implements QueryTarget {
    private final Bytes multihash;
    private final int wanted;
    private final PeerId self;
    private final UnaryOperator<KadPeer> reachable;
    private final Map<PeerId, KadPeer> found = new LinkedHashMap<>();
    /** The providers that only one node has named so far, keyed by that node. */
    private final Map<PeerId, Map<PeerId, KadPeer>> unconfirmed = new LinkedHashMap<>();

    /**
     * Creates the target for one multihash.
     *
     * @param reachable removes the addresses that may not be dialed
     */
    LimitedProvidersTarget(Bytes multihash, int wanted, PeerId self, UnaryOperator<KadPeer> reachable) {
        this.multihash = multihash;
        this.wanted = wanted;
        this.self = self;
        this.reachable = reachable;
    }

    @Override
    public KadMessage request() {
        return KadMessage.about(KadMessage.Type.GET_PROVIDERS, multihash);
    }

    @Override
    public boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events) {
        for (KadPeer named : response.providers()) {
            if (!named.is(self) && !found.containsKey(named.id())) {
                KadPeer provider = reachable.apply(named);
                if (from.is(self)) {
                    // This node's own records need no confirmation, because each provider sent its record itself.
                    accept(provider, events);
                    continue;
                }
                takeFromAnotherNode(from.id(), provider.id())
                        .ifPresentOrElse(
                                earlier -> accept(AllProvidersTarget.mergeAddresses(earlier, provider), events),
                                () -> unconfirmed
                                        .computeIfAbsent(from.id(), unused -> new LinkedHashMap<>())
                                        .put(provider.id(), provider));
            }
        }
        return found.size() >= wanted;
    }

    private Optional<KadPeer> takeFromAnotherNode(PeerId node, PeerId provider) {
        for (Map.Entry<PeerId, Map<PeerId, KadPeer>> other : unconfirmed.entrySet()) {
            if (!other.getKey().equals(node) && other.getValue().containsKey(provider)) {
                return Optional.ofNullable(other.getValue().remove(provider));
            }
        }
        return Optional.empty();
    }

    private void accept(KadPeer provider, Consumer<DhtEvent> events) {
        if (found.size() < wanted) {
            found.put(provider.id(), provider);
            events.accept(new DhtEvent.Provider(provider));
        }
    }

    @Override
    public void flush(Consumer<DhtEvent> events) {
        Deque<Iterator<KadPeer>> turns = new ArrayDeque<>();
        unconfirmed.values().forEach(named -> turns.add(named.values().iterator()));
        while (found.size() < wanted && !turns.isEmpty()) {
            Iterator<KadPeer> named = turns.remove();
            if (named.hasNext()) {
                accept(named.next(), events);
                turns.add(named);
            }
        }
        unconfirmed.clear();
    }

    @Override
    public DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried) {
        return AllProvidersTarget.outcome(found.values(), queried);
    }
}
