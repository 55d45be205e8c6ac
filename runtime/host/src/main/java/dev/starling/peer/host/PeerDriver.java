package dev.starling.peer.host;

import dev.starling.core.Endpoint;
import dev.starling.srp.SrpCommand;

/**
 * The driver interface of the first release, in which the world itself runs the Stream Relay Protocol machine from
 * {@link PeerHost#machine()}. Its methods may be called from any thread.
 *
 * @deprecated implement {@link WorldDriver}, which is independent of any protocol
 */
@Deprecated(since = "0.2")
public interface PeerDriver extends WorldDriver {
    /**
     * Queues a command for the peer's machine. Commands are handled in order.
     *
     * @return false if the queue is full or the peer is closed
     */
    boolean command(SrpCommand command);

    /** Runs {@code task} on the peer's event loop between two inputs. Only such a task may access the machine. */
    void onLoop(Runnable task);

    /** Returns the address to which the main socket is bound. */
    Endpoint localEndpoint();
}
