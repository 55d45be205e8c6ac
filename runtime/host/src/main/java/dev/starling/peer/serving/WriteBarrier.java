package dev.starling.peer.serving;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;

/** Implemented by the libp2p host, on whose connections the data of one stream can overtake that of another. */
public interface WriteBarrier {
    /**
     * Completes {@code passed} when the multiplexer has delivered as many bytes as it holds now, or with false when the connection ends.
     * The caller can end the wait by completing it. May be called from any thread.
     */
    void afterEarlierWrites(HostConnection connection, Pending<Boolean> passed);
}
