package dev.starling.peer.libp2p.stream;

import dev.starling.peer.flow.DatagramFrames;
import org.jspecify.annotations.Nullable;

/** The internal view of a connection for datagram flows. Every connection of the host is one. */
public interface DatagramCarrier {
    /** Returns null unless both sides support unreliable frames. May be called from any thread. */
    @Nullable
    DatagramFrames datagramFrames();

    /** Returns the number of bytes that its streams have written and received. May be called from any thread. */
    long streamBytes();
}
