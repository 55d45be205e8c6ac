/**
 * Defines protocol state machines and their environment, encodings and identities. This module depends on no protocol
 * and on neither the real nor the simulated world.
 */
@SuppressWarnings("module") // The modules named in the qualified export are built after this one.
module dev.starling.core {
    requires static transitive org.jspecify;
    requires org.bouncycastle.provider;

    exports dev.starling.admission;
    exports dev.starling.core;
    exports dev.starling.display to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.host,
            dev.starling.nat,
            dev.starling.net,
            dev.starling.node,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer;
    exports dev.starling.encoding;
    exports dev.starling.gnutella.head;
    exports dev.starling.hostname to
            dev.starling.apps,
            dev.starling.host,
            dev.starling.ipfs,
            dev.starling.net,
            dev.starling.sockets;
    exports dev.starling.identity;
    exports dev.starling.identity.packet to
            dev.starling.bittorrent,
            dev.starling.libp2p;
    exports dev.starling.identity.simulation to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.libp2p,
            dev.starling.simulator;
    exports dev.starling.identity.startup to
            dev.starling.apps,
            dev.starling.host,
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.retry to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.ipfs,
            dev.starling.libp2p,
            dev.starling.net,
            dev.starling.node,
            dev.starling.programs,
            dev.starling.services,
            dev.starling.sockets,
            dev.starling.srp,
            dev.starling.transfer;
    exports dev.starling.tables;
    exports dev.starling.text;
    exports dev.starling.util to
            dev.starling.apps,
            dev.starling.bittorrent,
            dev.starling.documents,
            dev.starling.host,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.lab,
            dev.starling.libp2p,
            dev.starling.nat,
            dev.starling.net,
            dev.starling.node,
            dev.starling.overlays,
            dev.starling.programs,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.srp,
            dev.starling.testbed,
            dev.starling.trace,
            dev.starling.transfer,
            dev.starling.webrtc;
}
