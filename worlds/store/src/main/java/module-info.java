/** The state folder, file locks, key files and durable writes. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.store {
    requires static transitive org.jspecify;
    requires transitive dev.starling.groups;

    exports dev.starling.internal.store.disk to
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.sockets,
            dev.starling.spaces,
            dev.starling.torrent,
            dev.starling.transfer,
            dev.starling.tunnels;
    exports dev.starling.internal.store.lines to
            dev.starling.programs;
    exports dev.starling.internal.store.state to
            dev.starling.programs,
            dev.starling.sockets;
}
