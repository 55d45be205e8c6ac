/**
 * The libp2p protocols as state machines: connection upgrade, multiplexing, identify, relays, AutoNAT, Kademlia and
 * GossipSub.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.libp2p {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;

    exports dev.starling.libp2p;
    exports dev.starling.internal.libp2p.autonat to
            dev.starling.host;
    exports dev.starling.internal.libp2p.datagram to
            dev.starling.host,
            dev.starling.tunnels;
    exports dev.starling.internal.libp2p.dcutr to
            dev.starling.host;
    exports dev.starling.internal.libp2p.discovery to
            dev.starling.host,
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.internal.libp2p.discovery.wire to
            dev.starling.webrtc;
    exports dev.starling.internal.libp2p.gossipsub to
            dev.starling.host,
            dev.starling.inspector;
    exports dev.starling.internal.libp2p.identify to
            dev.starling.host;
    exports dev.starling.internal.libp2p.kad to
            dev.starling.host;
    exports dev.starling.internal.libp2p.kad.value to
            dev.starling.host,
            dev.starling.ipfs,
            dev.starling.junit;
    exports dev.starling.internal.libp2p.kad.wire to
            dev.starling.host,
            dev.starling.junit;
    exports dev.starling.internal.libp2p.liveness to
            dev.starling.host;
    exports dev.starling.internal.libp2p.peerstore to
            dev.starling.host;
    exports dev.starling.internal.libp2p.ping to
            dev.starling.host;
    exports dev.starling.internal.libp2p.relay to
            dev.starling.host;
    exports dev.starling.internal.libp2p.rendezvous to
            dev.starling.host;
    exports dev.starling.internal.libp2p.resources to
            dev.starling.host;
    exports dev.starling.internal.libp2p.resume to
            dev.starling.host,
            dev.starling.tunnels;
    exports dev.starling.internal.libp2p.security to
            dev.starling.host,
            dev.starling.inspector,
            dev.starling.webrtc;
    exports dev.starling.internal.libp2p.security.handshake to
            dev.starling.host,
            dev.starling.quic;
    exports dev.starling.internal.libp2p.security.struct to
            dev.starling.webrtc;
    exports dev.starling.internal.libp2p.swarm to
            dev.starling.host,
            dev.starling.inspector,
            dev.starling.webrtc;
    exports dev.starling.internal.libp2p.yamux to
            dev.starling.host,
            dev.starling.webrtc;
}
