/** BitTorrent: its state machines, the client, the tracker, and downloads into folders. */
module dev.starling.torrent {
    requires static transitive org.jspecify;
    requires transitive dev.starling.transfer;

    exports dev.starling.net.torrent;
}
