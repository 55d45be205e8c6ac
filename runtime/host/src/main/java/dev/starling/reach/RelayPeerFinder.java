package dev.starling.reach;

import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.relay.RelayCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds peers without a known address by trying a circuit through each connected relay. */
final class RelayPeerFinder implements HostProtocol {
    /** The maximum number of relays that are tried for one peer. */
    private static final int RELAYS_MAX = 16;

    private @Nullable ProtocolHost host;
    private final List<PeerSearch> searches = new ArrayList<>();

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void search(PeerSearch search) {
        ProtocolHost present = host;
        if (present == null) {
            return;
        }
        searches.removeIf(PeerSearch::isOver);
        searches.add(search);
        search.found(present.connections().stream()
                .filter(RelayPeerFinder::isRelay)
                .limit(RELAYS_MAX)
                .map(relay -> RelayClient.circuit(relay).withPeerId(search.peer()))
                .toList());
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (searches.isEmpty() || !isRelay(connection)) {
            return;
        }
        searches.removeIf(PeerSearch::isOver);
        for (PeerSearch search : List.copyOf(searches)) {
            search.found(List.of(RelayClient.circuit(connection).withPeerId(search.peer())));
        }
    }

    private static boolean isRelay(HostConnection connection) {
        return connection.supportsProtocol(RelayCodec.HOP.protocol()) && !connection.relayed() && connection.isOpen();
    }
}
