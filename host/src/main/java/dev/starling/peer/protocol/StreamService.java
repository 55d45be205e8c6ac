package dev.starling.peer.protocol;

/** Serves the inbound streams of one protocol id with a state machine for each stream. */
@FunctionalInterface
public interface StreamService {
    /**
     * Returns the machine and the callbacks for one new stream. Called on the connection's event loop, and must not
     * block.
     */
    StreamUse<?> serve(HostConnection connection);
}
