/** A BitTorrent client and tracker that run on the real network or in the simulator. */
module dev.starling.torrent {
    requires static transitive org.jspecify;
    requires transitive dev.starling.bittorrent;
    requires transitive dev.starling.host;
    requires transitive dev.starling.transfer;

    exports dev.starling.programs.bittorrent;
}
