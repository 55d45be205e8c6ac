/** The features that need real files or sockets: folders, web servers, the IPFS gateway and tunnels. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.net {
    requires static transitive org.jspecify;
    requires transitive dev.starling.ipfs;
    requires transitive dev.starling.documents;
    requires transitive dev.starling.sockets;
    requires transitive dev.starling.torrent;
    requires jdk.zipfs; // magic-wormhole sends folders as zip files with permissions.

    exports dev.starling.net.control to
            dev.starling.node;
    exports dev.starling.net.files;
    exports dev.starling.net.ipfs to
            dev.starling.apps;
    exports dev.starling.net.page to
            dev.starling.apps;
    exports dev.starling.net.tunnel;
    exports dev.starling.net.web;
    exports dev.starling.net.torrent;
    exports dev.starling.net.torrent.access to
            dev.starling.apps;
    exports dev.starling.net.torrent.store to
            dev.starling.apps;
}
