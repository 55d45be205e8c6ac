/**
 * NAT classification and traversal as state machines: STUN, TURN, UDP hole punching, and port mapping by PCP, NAT-PMP
 * and UPnP.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.nat {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires java.xml;

    exports dev.starling.doors;
    exports dev.starling.nat;
    exports dev.starling.nat.traversal to
            dev.starling.srp;
    exports dev.starling.holepunch to
            dev.starling.host,
            dev.starling.simulator;
    exports dev.starling.stun;
    exports dev.starling.turn;
}
