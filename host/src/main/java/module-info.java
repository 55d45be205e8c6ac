/**
 * The peer API and its implementation: the libp2p host, NAT traversal, the DHT and topics. It runs unchanged on
 * the real network and in the simulator.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.host {
    requires static transitive org.jspecify;
    requires transitive dev.starling.nat;
    requires transitive dev.starling.quic;

    exports dev.starling.datagram;
    exports dev.starling.dht;
    exports dev.starling.peer;
    exports dev.starling.peer.protocol;
    exports dev.starling.reach;
    exports dev.starling.resumable;
    exports dev.starling.topics;
    exports dev.starling.internal.host to
            dev.starling.groups,
            dev.starling.junit,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.host.bootstrap to
            dev.starling.seed,
            dev.starling.transfer;
    exports dev.starling.internal.host.counters to
            dev.starling.micrometer;
    exports dev.starling.internal.host.driver to
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.simulator,
            dev.starling.transfer;
    exports dev.starling.internal.host.errno to
            dev.starling.http,
            dev.starling.sockets,
            dev.starling.store,
            dev.starling.tunnels;
    exports dev.starling.internal.host.faults to
            dev.starling.junit,
            dev.starling.simulator;
    exports dev.starling.internal.host.flow to
            dev.starling.documents,
            dev.starling.ipfs,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.host.http to
            dev.starling.documents,
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.services,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer;
    exports dev.starling.internal.host.link to
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.internal.host.listen to
            dev.starling.ipfs,
            dev.starling.seed,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.host.liveness to
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.host.loop to
            dev.starling.webrtc;
    exports dev.starling.internal.host.mdns to
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.internal.host.names to
            dev.starling.groups,
            dev.starling.webrtc;
    exports dev.starling.internal.host.netcheck to
            dev.starling.seed;
    exports dev.starling.internal.host.observe to
            dev.starling.groups,
            dev.starling.inspector;
    exports dev.starling.internal.host.peer to
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.internal.host.platform to
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.programs,
            dev.starling.sockets,
            dev.starling.store,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.host.problems to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.host.protocol to
            dev.starling.groups,
            dev.starling.ipfs,
            dev.starling.seed,
            dev.starling.spaces,
            dev.starling.transfer;
    exports dev.starling.internal.host.quic to
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.internal.host.runner to
            dev.starling.torrent;
    exports dev.starling.internal.host.serving to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.host.spi to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.programs,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.store,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.host.store to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.programs,
            dev.starling.simulator,
            dev.starling.spaces,
            dev.starling.store,
            dev.starling.transfer;
    exports dev.starling.internal.host.transport to
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.webrtc;
}
