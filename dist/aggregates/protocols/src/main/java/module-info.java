/** An aggregate of all protocol modules. It contains no code. */
module dev.starling.protocols {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires transitive dev.starling.nat;
    requires transitive dev.starling.srp;
    requires transitive dev.starling.libp2p;
    requires transitive dev.starling.bittorrent;
    requires transitive dev.starling.snapshot;
    requires transitive dev.starling.documents;
    requires transitive dev.starling.transfer;
}
