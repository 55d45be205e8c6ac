/** Scenarios, invariant checkers and a web UI, which run the same code over real sockets and in the simulator. */
@SuppressWarnings("module") // the target of the qualified exports is built later
module dev.starling.testbed {
    requires static transitive org.jspecify;
    requires transitive dev.starling.overlays;
    requires transitive dev.starling.lab;
    requires transitive dev.starling.programs;
    requires transitive dev.starling.simulator;
    requires transitive dev.starling.trace;
    requires transitive dev.starling.net;
    requires dev.starling.inspector;
    requires dev.starling.webrtc;
    requires tools.jackson.core;
    requires tools.jackson.databind;
    requires tools.jackson.dataformat.yaml;

    exports dev.starling.testbed;
    exports dev.starling.testbed.check;
    exports dev.starling.testbed.compare;
    exports dev.starling.testbed.scenario;
    exports dev.starling.testbed.live;
    exports dev.starling.testbed.nat to
            dev.starling.apps;
    exports dev.starling.testbed.observe;
    exports dev.starling.testbed.overlay;
    exports dev.starling.testbed.srp to
            dev.starling.apps;
    exports dev.starling.testbed.web;
}
