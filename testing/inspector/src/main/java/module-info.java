/** A web page of an application's peers, messages, log lines and faults, live or as one file. */
module dev.starling.inspector {
    requires static transitive org.jspecify;
    requires transitive dev.starling.simulator;
    requires transitive dev.starling.http;
    requires tools.jackson.core;

    exports dev.starling.inspector;
}
