package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.HostConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The blocks in responses that their connections have not taken yet. A client repeats its wants if a slow uplink delays their blocks, and
 * further copies would only add to that delay. Confined to the host's event loop.
 */
final class UnsentBlocks {
    /** The connection that carries a response, and the one on which the peer has asked for it. */
    record Route(HostConnection carrier, @Nullable HostConnection requestedOn) {}

    private record Key(PeerId peer, Multihash hash) {}

    private final BitswapPeers peers;
    private final Map<Key, Route> routes = new HashMap<>();

    UnsentBlocks(BitswapPeers peers) {
        this.peers = peers;
    }

    Route routeOf(OutboundStreams out) {
        return new Route(out.connection, peers.requestedOn(out.connection.remote()));
    }

    void add(Route route, List<Multihash> blocks) {
        blocks.forEach(hash -> routes.put(new Key(route.carrier().remote(), hash), route));
    }

    void remove(Route route, List<Multihash> blocks) {
        blocks.forEach(hash -> routes.remove(new Key(route.carrier().remote(), hash), route));
    }

    /** A copy on another connection does not count if either side has left that connection, because it may then never arrive. */
    boolean isPending(Route route, Multihash hash) {
        Route earlier =
                routes.isEmpty() ? null : routes.get(new Key(route.carrier().remote(), hash));
        if (earlier == null) {
            return false;
        }
        HostConnection requestedOn = earlier.requestedOn();
        return earlier.carrier().equals(route.carrier())
                || (requestedOn != null
                        && requestedOn.equals(route.requestedOn())
                        && earlier.carrier().isOpen()
                        && !peers.isSuperseded(earlier.carrier()));
    }
}
