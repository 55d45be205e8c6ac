/**
 * The peer API and its implementation: the libp2p host, groups, NAT traversal, the DHT and topics. It runs unchanged on
 * the real network and in the simulator.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.host {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires transitive dev.starling.nat;
    requires transitive dev.starling.srp;
    requires transitive dev.starling.libp2p;

    exports dev.starling.datagram;
    exports dev.starling.dht;
    exports dev.starling.peer;
    exports dev.starling.peer.bootstrap to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.node,
            dev.starling.seed;
    exports dev.starling.peer.counters to
            dev.starling.apps,
            dev.starling.micrometer;
    exports dev.starling.peer.flow to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.documents,
            dev.starling.ipfs,
            dev.starling.node,
            dev.starling.net,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.peer.host;
    exports dev.starling.peer.http to
            dev.starling.apps,
            dev.starling.ipfs,
            dev.starling.net,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer;
    exports dev.starling.peer.journal to
            dev.starling.documents,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.transfer;
    exports dev.starling.peer.link;
    exports dev.starling.peer.listen to
            dev.starling.apps,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.net,
            dev.starling.node,
            dev.starling.seed,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer;
    exports dev.starling.peer.liveness to
            dev.starling.apps,
            dev.starling.net,
            dev.starling.node,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.peer.loop to
            dev.starling.webrtc;
    exports dev.starling.peer.faults to
            dev.starling.documents,
            dev.starling.junit,
            dev.starling.simulator;
    exports dev.starling.peer.mdns to
            dev.starling.node,
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.peer.names to
            dev.starling.ipfs,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.webrtc;
    exports dev.starling.peer.observe to
            dev.starling.inspector,
            dev.starling.testbed;
    exports dev.starling.peer.problems to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.documents,
            dev.starling.ipfs,
            dev.starling.net,
            dev.starling.node,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.sockets,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.peer.protocol;
    exports dev.starling.peer.quic to
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.peer.runner to
            dev.starling.apps,
            dev.starling.net,
            dev.starling.programs,
            dev.starling.testbed,
            dev.starling.torrent;
    exports dev.starling.peer.serving to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.documents,
            dev.starling.ipfs,
            dev.starling.net,
            dev.starling.node,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.transfer;
    exports dev.starling.peer.spi to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.documents,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.net,
            dev.starling.node,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.testbed,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.platform to
            dev.starling.apps,
            dev.starling.junit,
            dev.starling.lab,
            dev.starling.net,
            dev.starling.node,
            dev.starling.sockets;
    exports dev.starling.reach;
    exports dev.starling.resumable;
    exports dev.starling.topics;
    exports dev.starling.netcheck to
            dev.starling.apps,
            dev.starling.node,
            dev.starling.seed;
}
