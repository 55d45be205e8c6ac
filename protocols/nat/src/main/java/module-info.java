/**
 * NAT classification and traversal as state machines: STUN, TURN, UDP hole punching, and port mapping by PCP, NAT-PMP
 * and UPnP.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.nat {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires java.xml;

    exports dev.starling.internal.nat.behavior to
            dev.starling.host,
            dev.starling.srp;
    exports dev.starling.internal.nat.holepunch to
            dev.starling.host;
    exports dev.starling.internal.nat.portmapping to
            dev.starling.host,
            dev.starling.simulator;
    exports dev.starling.internal.nat.stun to
            dev.starling.host,
            dev.starling.seed,
            dev.starling.webrtc;
    exports dev.starling.internal.nat.traversal to
            dev.starling.srp;
    exports dev.starling.internal.nat.turn to
            dev.starling.host,
            dev.starling.seed,
            dev.starling.webrtc;
}
