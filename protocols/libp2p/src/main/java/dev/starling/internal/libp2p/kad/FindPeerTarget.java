package dev.starling.internal.libp2p.kad;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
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
final class FindPeerTarget implements QueryTarget {

    private final PeerId wanted;
    private final UnaryOperator<List<KadPeer>> usable;
    private final Set<Multiaddr> addresses = new LinkedHashSet<>();

    /**
     * Creates the target for one peer.
     *
     * @param usable removes the peers and addresses that may not be dialed
     */
    FindPeerTarget(PeerId wanted, UnaryOperator<List<KadPeer>> usable) {
        this.wanted = wanted;
        this.usable = usable;
    }

    @Override
    public KadMessage request() {
        return KadMessage.about(KadMessage.Type.FIND_NODE, wanted.bytes());
    }

    @Override
    public boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events) {
        if (from.id().equals(wanted)) {
            learn(from, events);
            return true;
        }
        Optional<KadPeer> listed = usable.apply(response.closer()).stream()
                .filter(peer -> peer.id().equals(wanted))
                .findFirst();
        listed.ifPresent(peer -> learn(peer, events));
        return false;
    }

    private void learn(KadPeer peer, Consumer<DhtEvent> events) {
        if (addresses.addAll(peer.addresses())) {
            events.accept(new DhtEvent.Found(new KadPeer(wanted, List.copyOf(addresses))));
        }
    }

    @Override
    public DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried) {
        return addresses.isEmpty()
                ? new DhtEvent.Failed(
                        DhtEvent.Reason.NOT_FOUND, "none of the " + queried + " queried peers knows " + wanted)
                : new DhtEvent.Done(List.of(new KadPeer(wanted, List.copyOf(addresses))), queried);
    }
}
