package dev.starling.dht;

import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The networks that one host has joined. */
final class Memberships implements HostProtocol {
    private final List<Membership> all = new ArrayList<>();

    /** The first one where nobody says which; joined now where it is not yet. */
    synchronized Membership join(ProtocolHost host, Optional<DhtOptions> wanted) {
        if (wanted.isEmpty() && !all.isEmpty()) {
            return all.getFirst();
        }
        DhtOptions options = wanted.orElseGet(DhtOptions::open);
        for (Membership joined : all) {
            if (joined.speaksAnyOf(options.protocols())) {
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED,
                        "this peer has joined the network of "
                                + options.protocols().getFirst()
                                + " already; Dht.on(peer) gives the first that it has joined");
            }
        }
        Membership fresh = new Membership(host, options);
        host.add(fresh);
        all.add(fresh);
        return fresh;
    }
}
