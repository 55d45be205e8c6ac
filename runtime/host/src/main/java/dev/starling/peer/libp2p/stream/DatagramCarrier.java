package dev.starling.peer.libp2p.stream;

import dev.starling.peer.flow.DatagramFrames;

/** The internal view of a connection for datagram flows. Every connection of the host is one. */
public interface DatagramCarrier extends DatagramFrames.Source {
    /** Returns the number of bytes that its streams have written and received. May be called from any thread. */
    long streamBytes();
}
