package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Finds all providers of a multihash by querying every node around its key. */
final class AllProvidersTarget implements QueryTarget {
    /** The maximum number of new providers accepted from one node's response. */
    private static final int PROVIDERS_PER_NODE_MAX = 20;

    private final Bytes multihash;
    private final PeerId self;
    private final UnaryOperator<KadPeer> reachable;
    private final Map<PeerId, KadPeer> found = new LinkedHashMap<>();

    /**
     * Creates the target for one multihash.
     *
     * @param reachable removes the addresses that may not be dialed
     */
    AllProvidersTarget(Bytes multihash, PeerId self, UnaryOperator<KadPeer> reachable) {
        this.multihash = multihash;
        this.self = self;
        this.reachable = reachable;
    }

    @Override
    public KadMessage request() {
        return KadMessage.about(KadMessage.Type.GET_PROVIDERS, multihash);
    }

    @Override
    public boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events) {
        int remaining = PROVIDERS_PER_NODE_MAX;
        for (KadPeer listed : response.providers()) {
            KadPeer provider = reachable.apply(listed);
            KadPeer known = found.get(provider.id());
            // A provider is reported again if its addresses differ, because the first node may have given false ones.
            boolean isNew = known == null
                    || (!provider.addresses().isEmpty()
                            && Collections.disjoint(known.addresses(), provider.addresses()));
            if (isNew && remaining > 0 && !provider.id().equals(self)) {
                remaining--;
                found.merge(provider.id(), provider, AllProvidersTarget::mergeAddresses);
                events.accept(new DhtEvent.Provider(provider));
            }
        }
        return false;
    }

    @Override
    public DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried) {
        return outcome(found.values(), queried);
    }

    static DhtEvent outcome(Collection<KadPeer> found, int queried) {
        return found.isEmpty()
                ? new DhtEvent.Failed(
                        DhtEvent.Reason.NOT_FOUND, "none of the " + queried + " queried peers knows a provider")
                : new DhtEvent.Done(List.copyOf(found), queried);
    }

    static KadPeer mergeAddresses(KadPeer earlier, KadPeer later) {
        return new KadPeer(
                later.id(),
                Stream.concat(later.addresses().stream(), earlier.addresses().stream())
                        .distinct()
                        .toList());
    }
}
