/** The real world: UDP and TCP sockets, the wall clock, threads, and the state folder. */
@SuppressWarnings("module") // The targets of the qualified exports are compiled later.
module dev.starling.net {
    requires static transitive org.jspecify;
    requires transitive dev.starling.ipfs;
    requires transitive dev.starling.peer;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires io.netty.codec;
    requires io.netty.codec.classes.quic;
    requires io.netty.codec.dns;
    requires io.netty.codec.http;
    requires io.netty.resolver.dns;
    requires jdk.zipfs; // magic-wormhole sends folders as zip files with permissions.

    exports dev.starling.net;
    exports dev.starling.net.disk to
            dev.starling.apps;
    exports dev.starling.net.files;
    exports dev.starling.net.ipfs to
            dev.starling.apps;
    exports dev.starling.net.page to
            dev.starling.apps;
    exports dev.starling.net.tunnel;
    exports dev.starling.net.web;
}
