package dev.starling.internal.host.spi;

import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.Linger;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.util.Optional;

/** The parts of a peer that Starling's own modules use. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalPeer extends Peer {
    /**
     * Returns the internal view of a peer.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalPeer of(Peer peer) {
        return Internals.cast(peer, InternalPeer.class);
    }

    /** Returns the peer's libp2p host, starting it if necessary. */
    InternalHost protocolHost();

    ProblemLog problems();

    PeerObservers observers();

    Linger linger();

    /** Returns the peer's work, or empty if it has not started libp2p. */
    Optional<InFlight> inFlight();
}
