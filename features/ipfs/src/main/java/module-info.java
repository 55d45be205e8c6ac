/** IPFS content: UnixFS, CAR files, Bitswap, and the API that adds, serves and fetches content on a peer in either world. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.ipfs {
    requires static transitive org.jspecify;
    requires transitive dev.starling.transfer;
    requires tools.jackson.core;

    exports dev.starling.ipfs;
    exports dev.starling.internal.ipfs.disk to
            dev.starling;
}
