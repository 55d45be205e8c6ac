/** The HTTP and WebSocket servers and clients on real sockets. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.http {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;

    exports dev.starling.internal.http to
            dev.starling.documents,
            dev.starling.ipfs,
            dev.starling.sockets,
            dev.starling.transfer;
    exports dev.starling.internal.http.address to
            dev.starling.documents,
            dev.starling.seed,
            dev.starling.sockets,
            dev.starling.transfer;
    exports dev.starling.internal.http.netty to
            dev.starling.sockets;
    exports dev.starling.internal.http.site to
            dev.starling.documents,
            dev.starling.inspector,
            dev.starling.ipfs,
            dev.starling.transfer;
    exports dev.starling.internal.http.tls to
            dev.starling.sockets;
    exports dev.starling.internal.http.websocket to
            dev.starling.documents,
            dev.starling.sockets,
            dev.starling.transfer;
}
