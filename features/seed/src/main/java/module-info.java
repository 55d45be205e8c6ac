/** A seed with all its services, in the real and the simulated world. */
module dev.starling.seed {
    requires static transitive org.jspecify;
    requires transitive dev.starling.sockets;
    requires transitive dev.starling.transfer;
    requires transitive dev.starling.webrtc;

    exports dev.starling.seed;
}
