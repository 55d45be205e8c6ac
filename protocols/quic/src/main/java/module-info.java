/** The state machines of QUIC version 1: handshake, streams, loss recovery and congestion control. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.quic {
    requires static transitive org.jspecify;
    requires transitive dev.starling.libp2p;

    exports dev.starling.internal.quic to
            dev.starling.host,
            dev.starling.simulator,
            dev.starling.sockets;
    exports dev.starling.internal.quic.stream to
            dev.starling.host;
}
