package dev.starling.sim.tcp;

import dev.starling.core.IpAddress;

/** A machine with connections, as TCP knows it. */
public interface TcpPlace {
    /** Its own address. */
    IpAddress ip();

    /** Whether what it sends are datagrams to those who only pass it on: a model of QUIC. */
    default boolean datagrams() {
        return false;
    }
}
