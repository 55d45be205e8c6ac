package dev.starling.srp;

import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.peers.PeerTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Converts connected peers to their public status. */
final class Links {
    private Links() {}

    static SrpMachine.Link of(KnownPeer peer) {
        SrpEvent.Path path = peer.direct() ? SrpEvent.Path.DIRECT : SrpEvent.Path.PROXIED;
        return new SrpMachine.Link(peer.id, peer.endpoint, peer.natBits, path, peer.indexed);
    }

    static List<SrpMachine.Link> sorted(PeerTable peers) {
        List<SrpMachine.Link> found = new ArrayList<>();
        peers.where(KnownPeer::connected).forEach(peer -> found.add(of(peer)));
        found.sort(Comparator.comparing(SrpMachine.Link::peerId));
        return found;
    }
}
