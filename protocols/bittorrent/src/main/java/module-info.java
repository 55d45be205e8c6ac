/** The BitTorrent protocols as state machines: metainfo, the peer wire protocol, trackers, the Mainline DHT and uTP. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.bittorrent {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;

    exports dev.starling.bittorrent;
    exports dev.starling.bittorrent.dht to
            dev.starling.torrent;
    exports dev.starling.bittorrent.swarm;
    exports dev.starling.bittorrent.tracker to
            dev.starling.torrent;
    exports dev.starling.bittorrent.utp to
            dev.starling.torrent;
    exports dev.starling.bittorrent.wire;
}
