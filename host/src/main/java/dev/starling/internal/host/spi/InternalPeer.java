package dev.starling.internal.host.spi;

import dev.starling.core.Endpoint;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.serving.DrainableHandler;
import dev.starling.internal.host.serving.DrainablePeer;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** The parts of a peer that Starling's own modules use. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalPeer extends Peer, DrainablePeer {
    /**
     * Returns the internal view of a peer.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalPeer of(Peer peer) {
        return Internals.cast(peer, InternalPeer.class);
    }

    static List<InternalPeer> ofAll(Collection<? extends Peer> peers) {
        return peers.stream().map(InternalPeer::of).toList();
    }

    /** Makes a peer close without waiting, because its caller confirms deliveries itself or must keep a schedule. Returns the peer. */
    static Peer withoutLinger(Peer peer) {
        of(peer).linger().disable();
        return peer;
    }

    @Override
    InternalHost protocolHost();

    @Override
    default Subscription handle(String protocol, StreamHandler handler) {
        Objects.requireNonNull(handler, "handler");
        InternalHost host = protocolHost();
        return handleDrainable(protocol, new DrainableHandler(host, host.inFlight(), handler));
    }

    /** Like {@link #handle}, for a handler that already counts its streams, and that may serve other protocol ids too. */
    Subscription handleDrainable(String protocol, DrainableHandler drainable);

    ProblemLog problems();

    /** Returns the configured bootstrap peers for groups. */
    List<Endpoint> groupBootstrap();

    PeerObservers observers();
}
