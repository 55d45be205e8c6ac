/** File transfer by a short code, compatible with magic-wormhole: client, mailbox server and transit relay. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.transfer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.store;
    requires transitive dev.starling.http;
    requires jdk.zipfs; // magic-wormhole sends folders as zip files with permissions.

    exports dev.starling.transfer;
    exports dev.starling.internal.transfer.disk to
            dev.starling,
            dev.starling.ipfs,
            dev.starling.programs,
            dev.starling.torrent;
    exports dev.starling.internal.transfer.web to
            dev.starling.seed;
    exports dev.starling.internal.transfer.wormhole to
            dev.starling.seed,
            dev.starling.spaces;
}
