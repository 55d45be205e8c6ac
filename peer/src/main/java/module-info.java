/** The public API: a world, the peers in it, and what a peer can do. The same in the real and the simulated world. */
@SuppressWarnings("module") // the two worlds come after this module
module dev.starling.peer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires transitive dev.starling.protocols;

    exports dev.starling.dht;
    exports dev.starling.documents;
    exports dev.starling.peer;
    exports dev.starling.peer.host;
    exports dev.starling.peer.http to
            dev.starling.apps,
            dev.starling.net,
            dev.starling.programs;
    exports dev.starling.peer.link;
    exports dev.starling.peer.protocol;
    exports dev.starling.reach;
    exports dev.starling.topics;
    exports dev.starling.transfer;
    exports dev.starling.peer.concurrent to
            dev.starling.programs;
    exports dev.starling.peer.journal to
            dev.starling.net;
    exports dev.starling.peer.local to
            dev.starling.net,
            dev.starling.sim;
    exports dev.starling.peer.proxy to
            dev.starling.net;
}
