package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Finds all providers of a multihash by querying every node around its key. */
final class ProvidersAim implements Aim {
    /** The maximum number of new providers accepted from one node's response. */
    private static final int OF_ONE_MEMBER = 20;

    private final Bytes multihash;
    private final PeerId self;
    private final UnaryOperator<KadPeer> reachable;
    private final Map<PeerId, KadPeer> found = new LinkedHashMap<>();

    /**
     * Creates the target for one multihash.
     *
     * @param reachable removes the addresses that may not be dialed
     */
    ProvidersAim(Bytes multihash, PeerId self, UnaryOperator<KadPeer> reachable) {
        this.multihash = multihash;
        this.self = self;
        this.reachable = reachable;
    }

    @Override
    public KadMessage question() {
        return KadMessage.about(KadMessage.Type.GET_PROVIDERS, multihash);
    }

    @Override
    public boolean heard(KadPeer from, KadMessage answer, Consumer<KadNews> tell) {
        int share = OF_ONE_MEMBER;
        for (KadPeer told : answer.providers()) {
            KadPeer provider = reachable.apply(told);
            KadPeer known = found.get(provider.id());
            // A provider is reported again if its addresses differ, because the first node may have given false ones.
            boolean news = known == null
                    || (!provider.addresses().isEmpty()
                            && Collections.disjoint(known.addresses(), provider.addresses()));
            if (news && share > 0 && !provider.id().equals(self)) {
                share--;
                found.merge(provider.id(), provider, ProvidersAim::atBoth);
                tell.accept(new KadNews.Provider(provider));
            }
        }
        return false;
    }

    @Override
    public KadNews outcome(List<KadPeer> closest, List<KadPeer> taken, int asked) {
        return outcome(found.values(), asked);
    }

    static KadNews outcome(Collection<KadPeer> found, int asked) {
        return found.isEmpty()
                ? new KadNews.Failed(
                        KadNews.Reason.NOT_FOUND, "none of the " + asked + " queried peers knows a provider")
                : new KadNews.Done(List.copyOf(found), asked);
    }

    static KadPeer atBoth(KadPeer earlier, KadPeer later) {
        return new KadPeer(
                later.id(),
                Stream.concat(later.addresses().stream(), earlier.addresses().stream())
                        .distinct()
                        .toList());
    }
}
