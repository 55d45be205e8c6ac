/** A seed with all its services, in the real and the simulated world. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.seed {
    requires static transitive org.jspecify;
    requires transitive dev.starling.net;
    requires transitive dev.starling.webrtc;

    exports dev.starling.seed;
    exports dev.starling.seed.command to
            dev.starling.apps;
}
