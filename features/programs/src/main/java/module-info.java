/**
 * Complete programs that run on the real network or in the simulator: distributed jobs, Gnutella and Napster.
 */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.programs {
    requires static transitive org.jspecify;
    requires transitive dev.starling.compute;
    requires transitive dev.starling.overlays;
    requires transitive dev.starling.transfer;

    exports dev.starling.overlayhost to
            dev.starling.apps,
            dev.starling.testbed;
    exports dev.starling.overlayhost.frames to
            dev.starling.testbed;
    exports dev.starling.overlayhost.gnutella to
            dev.starling.apps,
            dev.starling.testbed;
    exports dev.starling.programs.jobs;
    exports dev.starling.overlayhost.napster to
            dev.starling.apps,
            dev.starling.testbed;
    exports dev.starling.overlayhost.spread to
            dev.starling.testbed;
    exports dev.starling.overlayhost.transfer to
            dev.starling.apps,
            dev.starling.testbed;
}
