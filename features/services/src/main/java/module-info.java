/** Services over libp2p streams: request and response, HTTP, and {@code java.net} sockets for existing libraries. */
module dev.starling.services {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires tools.jackson.core;
    // Only JdkHttpHandlers uses this module, and an application that calls it requires the module itself.
    requires static jdk.httpserver;

    exports dev.starling.http;
    exports dev.starling.rpc;
    exports dev.starling.sockets;
}
