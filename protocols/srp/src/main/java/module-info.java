/** The Stream Relay Protocol (SRP), which provides encrypted group messaging over UDP, as a state machine. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.srp {
    requires static transitive org.jspecify;
    requires transitive dev.starling.nat;
    requires tools.jackson.core;

    exports dev.starling.internal.srp to
            dev.starling.groups,
            dev.starling.inspector,
            dev.starling.simulator,
            dev.starling.store;
}
