package dev.starling.internal.host.link;

import dev.starling.peer.protocol.Link;
import java.util.Optional;
import java.util.function.Consumer;

/** A link on a socket of the operating system. */
public interface DetachableLink extends Link {
    /**
     * Detaches the socket from the event loop, for bulk transfer with blocking threads. Afterwards the handler receives
     * no more data, and the only usable method of this link is {@link #abort()}, which releases the socket.
     *
     * @param then called once, on the link's event loop, with the detached link; or with empty if this link cannot be
     *     detached now, and is unchanged
     */
    void detach(Consumer<Optional<DetachedLink>> then);
}
