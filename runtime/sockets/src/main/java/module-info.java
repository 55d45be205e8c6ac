/** The real world: UDP and TCP sockets, the wall clock, threads, and the state folder. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.sockets {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires io.netty.codec;
    requires io.netty.codec.dns;
    requires io.netty.codec.http;
    requires io.netty.resolver.dns;
    requires java.naming;
    requires jdk.net;

    exports dev.starling.net;
    exports dev.starling.net.disk to
            dev.starling.apps,
            dev.starling.net,
            dev.starling.node;
    exports dev.starling.net.errno to
            dev.starling.apps,
            dev.starling.net,
            dev.starling.node;
    exports dev.starling.net.http to
            dev.starling.net;
    exports dev.starling.net.socket to
            dev.starling.net,
            dev.starling.seed;
    exports dev.starling.net.udp to
            dev.starling.net;
    exports dev.starling.net.version to
            dev.starling.apps;
    exports dev.starling.net.websocket to
            dev.starling.net;
}
