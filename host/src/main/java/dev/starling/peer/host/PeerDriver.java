package dev.starling.peer.host;

import dev.starling.core.Endpoint;
import dev.starling.srp.SrpCommand;

/**
 * What worlds of the first release do for one peer: they run the machine of the Stream Relay Protocol themselves, by {@link
 * PeerHost#machine()}.
 *
 * @deprecated a world implements {@link WorldDriver}, and has nothing to know of any protocol
 */
@Deprecated(since = "0.2")
public interface PeerDriver extends WorldDriver {
    /**
     * Queues a command for the peer's machine; commands are handled in order.
     *
     * @return false when the queue is full or the peer is closed
     */
    boolean command(SrpCommand command);

    /** Runs {@code task} on the peer's loop between two inputs; the only place where the machine may be looked at. */
    void onLoop(Runnable task);

    /** Where the main socket is bound. */
    Endpoint localEndpoint();
}
