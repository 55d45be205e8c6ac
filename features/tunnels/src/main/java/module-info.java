/** Forwards TCP ports, UDP ports and Unix sockets between peers. */
module dev.starling.tunnels {
    requires static transitive org.jspecify;
    requires transitive dev.starling.sockets;

    exports dev.starling.net.tunnel;
}
