package dev.starling.internal.simulator.tcp;

import dev.starling.core.IpAddress;

/** A host as seen by simulated TCP. */
public interface TcpNode {
    /** Returns the host's address. */
    IpAddress ip();
}
