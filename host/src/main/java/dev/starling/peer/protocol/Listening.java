package dev.starling.peer.protocol;

import dev.starling.encoding.Multiaddr;
import java.util.List;

/** A listener that accepts inbound links. */
public interface Listening extends AutoCloseable {
    /**
     * Returns the addresses at which others can connect, without a peer id. A wildcard address is expanded to the
     * addresses of all interfaces.
     */
    List<Multiaddr> addresses();

    /** Returns whether {@link #addresses} can change as network interfaces appear and disappear. */
    default boolean changes() {
        return false;
    }

    /**
     * Stops accepting links, but leaves existing links open. Blocks until the port is free, so do not call it on an
     * event loop. This method is idempotent.
     */
    @Override
    void close();
}
