package dev.starling.internal.host.transport;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.Transport;

/** Dials and accepts connections with streams at one kind of address. All methods may be called from any thread. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface ConnectionTransport {
    /** Returns whether the address is of this transport's kind. It must not block. */
    boolean handles(Multiaddr address);

    /** Returns whether this transport can dial an address of its kind now. */
    default boolean canDial(Multiaddr address) {
        return true;
    }

    /** Preloads what the first connection needs. It may block. */
    default void prepare(Multiaddr address) {}

    /** Starts listening, and throws like {@link Transport#listen}. */
    Listening listen(Multiaddr address, ConnectionAcceptor acceptor);

    /**
     * Starts to dial without blocking. Unless the dial is cancelled, one of the callbacks is called once.
     *
     * @param address the address, with the peer id if one is known
     * @param failure called on the host's event loop, and never inside this call
     */
    Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure);
}
