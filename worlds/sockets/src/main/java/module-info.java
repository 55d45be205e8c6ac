/** The real world: UDP and TCP sockets, the wall clock and threads. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.sockets {
    requires static transitive org.jspecify;
    requires transitive dev.starling.store;
    requires transitive dev.starling.http;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires io.netty.codec;
    requires io.netty.codec.dns;
    requires io.netty.resolver.dns;
    requires java.naming;
    requires jdk.net;

    exports dev.starling.net;
    exports dev.starling.internal.sockets.socket to
            dev.starling.seed;
    exports dev.starling.internal.sockets.udp to
            dev.starling.tunnels;
}
