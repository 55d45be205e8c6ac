package dev.starling.internal.host.spi;

import dev.starling.internal.host.link.DetachedLink;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.peer.protocol.Link;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The abilities that only some of Starling's own links have. Use it only on the link's event loop. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalLink {
    /** Returns the internal view of a link. Any other link, such as that of an application's transport, has none of the abilities. */
    static InternalLink of(Link link) {
        return Internals.find(link, InternalLink.class).orElseGet(() -> new InternalLink() {});
    }

    /** Returns the limits of the relay that carries this link, or null if there is none. */
    default @Nullable CircuitQuota quota() {
        return null;
    }

    /**
     * Detaches the operating system's socket from the event loop, for bulk transfer with blocking threads. Afterwards the handler receives
     * no more data, and the only usable method of this link is {@link Link#abort()}, which releases the socket.
     *
     * @param then called once, on the link's event loop, with the detached link; or with empty if this link cannot be
     *     detached now, and is unchanged
     */
    default void detach(Consumer<Optional<DetachedLink>> then) {
        then.accept(Optional.empty());
    }
}
