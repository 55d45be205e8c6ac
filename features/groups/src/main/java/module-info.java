/** Encrypted groups on a peer, over the Stream Relay Protocol. Their API is part of {@code Peer}, so both worlds install them. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.groups {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires transitive dev.starling.srp;

    exports dev.starling.internal.groups to
            dev.starling.inspector,
            dev.starling.simulator,
            dev.starling.sockets,
            dev.starling.store;
}
