package dev.starling.peer.listen;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.Listening;

/** Opens {@link OptionalListeners}. A world's link driver implements it. */
public interface OnDemandListener {
    /** Returns whether this world opens optional listeners. A simulation does so only if it is strict. */
    default boolean opensOptionalListeners() {
        return true;
    }

    /** Binds the port, but prepares the transport only for its first connection, so that an unused listener costs little. */
    Listening listenOnDemand(Multiaddr address, LinkAcceptor acceptor);

    /** Tests whether this machine has an IPv6 address. */
    boolean hasIpv6();

    /** Writes a message that is not an error to the world's log. */
    void inform(String message);
}
