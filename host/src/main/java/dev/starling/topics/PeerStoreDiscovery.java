package dev.starling.topics;

import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.libp2p.KnownPeer;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Discovers peers from the peer store, which includes bootstrap peers, mDNS peers and peers from earlier runs. They are
 * known to support gossipsub, but their topics are unknown.
 */
final class PeerStoreDiscovery {
    /** The maximum number of peers returned by one lookup. */
    private static final int PEERS_MAX = 4;

    private final ProtocolHost host;

    PeerStoreDiscovery(ProtocolHost host) {
        this.host = host;
    }

    void look(Consumer<? super PeerId> found) {
        host.withPeerBook(book -> {
            long nowNs = host.eventLoop().nowNs();
            List<PeerId> all = new ArrayList<>();
            for (PeerId peer : book.peers()) {
                if (book.peer(peer, nowNs).filter(PeerStoreDiscovery::fits).isPresent()) {
                    all.add(peer);
                }
            }
            for (int i = 0; i < PEERS_MAX && !all.isEmpty(); i++) {
                found.accept(all.remove(host.eventLoop().random().nextInt(all.size())));
            }
        });
    }

    private static boolean fits(KnownPeer peer) {
        return !peer.connected()
                && !peer.addresses().isEmpty()
                && peer.protocols().stream()
                        .anyMatch(protocol -> GossipVersion.of(protocol).isPresent());
    }
}
