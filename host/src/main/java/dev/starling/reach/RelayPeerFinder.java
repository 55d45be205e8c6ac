package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds peers without a known address by trying a circuit through each connected relay. */
final class RelayPeerFinder implements HostProtocol {
    /** The maximum number of relays that are tried for one peer. */
    private static final int RELAYS_MAX = 16;
    /**
     * The limit for the servers of the public DHT among them. Nearly all of those are relays, and a lookup connects to dozens, whose
     * circuits would delay the address that the lookup finds.
     */
    private static final int PUBLIC_RELAYS_MAX = 2;

    private static final class Search {
        final PeerSearch request;
        final Set<PeerId> publicRelays = new HashSet<>();

        Search(PeerSearch request) {
            this.request = request;
        }
    }

    private @Nullable ProtocolHost host;
    private final List<Search> searches = new ArrayList<>();

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void search(PeerSearch request) {
        ProtocolHost present = host;
        if (present != null) {
            searches.removeIf(search -> search.request.isOver());
            Search search = new Search(request);
            searches.add(search);
            tryRelays(present, search, present.connections());
        }
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        ProtocolHost present = host;
        if (present != null && !searches.isEmpty() && Liveness.isRelay(connection)) {
            searches.removeIf(search -> search.request.isOver());
            List.copyOf(searches).forEach(search -> tryRelays(present, search, List.of(connection)));
        }
    }

    private static void tryRelays(ProtocolHost host, Search search, List<HostConnection> connections) {
        List<Multiaddr> circuits = new ArrayList<>();
        for (HostConnection relay : connections) {
            if (circuits.size() >= RELAYS_MAX || !Liveness.isRelay(relay)) {
                continue;
            }
            if (relay.supportsProtocol(KadCodec.PUBLIC_PROTOCOL) && !host.isBootstrapPeer(relay.remote())) {
                if (search.publicRelays.size() < PUBLIC_RELAYS_MAX) {
                    search.publicRelays.add(relay.remote());
                }
                if (!search.publicRelays.contains(relay.remote())) {
                    continue;
                }
            }
            circuits.add(RelayClient.circuit(relay).withPeerId(search.request.peer()));
        }
        search.request.found(circuits);
    }
}
