/** A web page of an application's peers, messages, log lines and faults, live or as one file. */
@SuppressWarnings("module") // The target of the qualified export is compiled later.
module dev.starling.inspector {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires dev.starling.net;
    requires dev.starling.simulator;
    requires tools.jackson.core;

    exports dev.starling.inspector;
    exports dev.starling.inspector.page to
            dev.starling.testbed;
}
