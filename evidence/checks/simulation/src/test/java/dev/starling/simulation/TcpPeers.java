package dev.starling.simulation;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import java.util.function.Consumer;

/** Peers for the scenarios that do not depend on the transport. They have only TCP, whose simulation is the cheapest. */
final class TcpPeers {
    private TcpPeers() {}

    static Peer open(Simulation simulation, Node node) {
        return open(simulation, node, _ -> {});
    }

    /** Opens a peer that knows no other, and does not listen unless the options say so. */
    static Peer open(Simulation simulation, Node node, Consumer<PeerOptions> more) {
        return node.register(simulation.world().peer(node.identity(), options -> more.accept(options.srp(false))));
    }

    static void listen(PeerOptions options) {
        options.listen("/ip4/0.0.0.0/tcp/4001");
    }

    static Multiaddr address(Node node) {
        return Multiaddr.parse("/ip4/" + node.host().ip() + "/tcp/4001/p2p/" + node.peerId());
    }
}
