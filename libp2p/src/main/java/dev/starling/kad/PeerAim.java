package dev.starling.kad;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds the addresses of a peer. The query stops only when that peer itself responds; otherwise the result is all
 * reported addresses. Agreement among other nodes is not sufficient, because many of them may report the same stale
 * address.
 */
final class PeerAim implements Aim {

    private final PeerId wanted;
    private final UnaryOperator<List<KadPeer>> usable;
    private final Set<Multiaddr> addresses = new LinkedHashSet<>();

    /**
     * Creates the target for one peer.
     *
     * @param usable removes the peers and addresses that may not be dialed
     */
    PeerAim(PeerId wanted, UnaryOperator<List<KadPeer>> usable) {
        this.wanted = wanted;
        this.usable = usable;
    }

    @Override
    public KadMessage question() {
        return KadMessage.about(KadMessage.Type.FIND_NODE, wanted.bytes());
    }

    @Override
    public boolean heard(KadPeer from, KadMessage answer, Consumer<KadNews> tell) {
        if (from.id().equals(wanted)) {
            learn(from, tell);
            return true;
        }
        Optional<KadPeer> told = usable.apply(answer.closer()).stream()
                .filter(peer -> peer.id().equals(wanted))
                .findFirst();
        told.ifPresent(peer -> learn(peer, tell));
        return false;
    }

    private void learn(KadPeer peer, Consumer<KadNews> tell) {
        if (addresses.addAll(peer.addresses())) {
            tell.accept(new KadNews.Found(new KadPeer(wanted, List.copyOf(addresses))));
        }
    }

    @Override
    public KadNews outcome(List<KadPeer> closest, List<KadPeer> taken, int asked) {
        return addresses.isEmpty()
                ? new KadNews.Failed(
                        KadNews.Reason.NOT_FOUND, "none of the " + asked + " queried peers knows " + wanted)
                : new KadNews.Done(List.of(new KadPeer(wanted, List.copyOf(addresses))), asked);
    }
}
