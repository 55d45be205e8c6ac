package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;
import dev.starling.peer.Publication;

/** The parts of a group's publication that Starling's own features use. */
public interface InternalPublication extends Publication {
    /**
     * Returns the internal view of a publication.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalPublication of(Publication publication) {
        return Internals.cast(publication, InternalPublication.class);
    }

    /** Keeps its expiry from failing the close of the peer, because the caller sends its content again or no longer needs it. */
    void exempt();
}
