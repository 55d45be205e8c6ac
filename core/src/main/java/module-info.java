/**
 * Defines protocol state machines and their environment, encodings and identities. This module depends on no protocol
 * and on neither the real nor the simulated world.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.core {
    requires static transitive org.jspecify;
    requires org.bouncycastle.provider;
    requires tools.jackson.core;

    exports dev.starling.config;
    exports dev.starling.core;
    exports dev.starling.encoding;
    exports dev.starling.identity;
    exports dev.starling.internal.core.collections to
            dev.starling.host,
            dev.starling.libp2p,
            dev.starling.nat,
            dev.starling.programs,
            dev.starling.quic,
            dev.starling.srp,
            dev.starling.torrent;
    exports dev.starling.internal.core.crypto to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.host,
            dev.starling.http,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.libp2p,
            dev.starling.nat,
            dev.starling.programs,
            dev.starling.quic,
            dev.starling.seed,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.srp,
            dev.starling.store,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.webrtc;
    exports dev.starling.internal.core.crypto.packet to
            dev.starling.libp2p,
            dev.starling.quic,
            dev.starling.torrent;
    exports dev.starling.internal.core.crypto.simulation to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.libp2p,
            dev.starling.simulator;
    exports dev.starling.internal.core.encoding to
            dev.starling.host,
            dev.starling.ipfs,
            dev.starling.libp2p,
            dev.starling.nat,
            dev.starling.programs,
            dev.starling.services,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
    exports dev.starling.internal.core.hostname to
            dev.starling.host,
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.tunnels;
    exports dev.starling.internal.core.http to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.nat,
            dev.starling.services,
            dev.starling.sockets,
            dev.starling.torrent,
            dev.starling.transfer;
    exports dev.starling.internal.core.json to
            dev.starling.documents,
            dev.starling.transfer;
    exports dev.starling.internal.core.overlay to
            dev.starling.programs;
    exports dev.starling.internal.core.retry to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.libp2p,
            dev.starling.programs,
            dev.starling.quic,
            dev.starling.services,
            dev.starling.spaces,
            dev.starling.srp,
            dev.starling.store,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.core.text to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.http,
            dev.starling.ipfs,
            dev.starling.nat,
            dev.starling.seed,
            dev.starling.services,
            dev.starling.store,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.core.util to
            dev.starling.documents,
            dev.starling.groups,
            dev.starling.host,
            dev.starling.http,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.junit,
            dev.starling.libp2p,
            dev.starling.nat,
            dev.starling.programs,
            dev.starling.quic,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.srp,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels,
            dev.starling.webrtc;
}
