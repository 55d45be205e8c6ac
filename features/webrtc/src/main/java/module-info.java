/** WebRTC data channels: ICE, DTLS and SCTP as state machines, the libp2p transports, and an API for plain channels. */
module dev.starling.webrtc {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;

    exports dev.starling.webrtc;
}
