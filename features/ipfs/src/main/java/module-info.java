/** IPFS content: UnixFS, CAR files, Bitswap, and the API that adds, serves and fetches content on a peer in either world. */
module dev.starling.ipfs {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires tools.jackson.core;

    exports dev.starling.ipfs;
}
