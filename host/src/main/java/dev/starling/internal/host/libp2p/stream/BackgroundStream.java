package dev.starling.internal.host.libp2p.stream;

import dev.starling.peer.protocol.StreamUse;

/** A stream that is part of its connection. It does not count as use, delays no close, and its writes cause no probe. */
public interface BackgroundStream extends StreamUse.Result<Boolean> {
    /** Further ones on a connection count as ordinary streams. */
    int PER_CONNECTION_MAX = 4;

    @Override
    default int waitingBytesMax() {
        return 256;
    }

    @Override
    default boolean isBackground() {
        return true;
    }
}
