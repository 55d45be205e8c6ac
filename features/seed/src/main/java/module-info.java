/** A seed with all its services, in the real and the simulated world. */
module dev.starling.seed {
    requires static transitive org.jspecify;
    requires transitive dev.starling.net;
    requires transitive dev.starling.webrtc;

    exports dev.starling.seed;
}
