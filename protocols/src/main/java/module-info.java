/** Protocols as state machines: no sockets, clocks, threads or randomness of their own. */
@SuppressWarnings("module") // whom it exports to is built later
module dev.starling.protocols {
    requires static transitive org.jspecify;
    requires transitive dev.starling.core;
    requires java.xml;
    requires tools.jackson.core;

    exports dev.starling.autonat to
            dev.starling.peer,
            dev.starling.sim;
    exports dev.starling.bittorrent;
    exports dev.starling.bittorrent.dht to
            dev.starling.programs;
    exports dev.starling.bittorrent.swarm;
    exports dev.starling.bittorrent.tracker to
            dev.starling.programs;
    exports dev.starling.bittorrent.utp to
            dev.starling.programs;
    exports dev.starling.bittorrent.wire;
    exports dev.starling.dcutr to
            dev.starling.peer;
    exports dev.starling.discovery;
    exports dev.starling.document;
    exports dev.starling.document.wire;
    exports dev.starling.doors;
    exports dev.starling.gossipsub;
    exports dev.starling.identify;
    exports dev.starling.kad;
    exports dev.starling.kad.search to
            dev.starling.lab;
    exports dev.starling.kad.value;
    exports dev.starling.kad.wire;
    exports dev.starling.mux;
    exports dev.starling.nat;
    exports dev.starling.path to
            dev.starling.peer,
            dev.starling.sim;
    exports dev.starling.peerstore;
    exports dev.starling.ping;
    exports dev.starling.relay;
    exports dev.starling.rendezvous;
    exports dev.starling.resources;
    exports dev.starling.rooms;
    exports dev.starling.secure;
    exports dev.starling.snapshot;
    exports dev.starling.srp;
    exports dev.starling.stun;
    exports dev.starling.swarm;
    exports dev.starling.turn;
    exports dev.starling.wormhole;
    exports dev.starling.wormhole.json to
            dev.starling.peer;
    exports dev.starling.wormhole.mailbox;
    exports dev.starling.wormhole.transit;
}
