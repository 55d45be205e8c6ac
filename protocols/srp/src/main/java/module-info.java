/** The Stream Relay Protocol (SRP), which provides encrypted group messaging over UDP, as a state machine. */
module dev.starling.srp {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires transitive dev.starling.nat;
    requires tools.jackson.core;

    exports dev.starling.srp;
}
