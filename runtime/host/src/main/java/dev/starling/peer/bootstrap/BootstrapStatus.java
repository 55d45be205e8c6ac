package dev.starling.peer.bootstrap;

import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Optional;

/** The state of a host's attempts to reach its bootstrap peers. Implementations are thread-safe and do not block. */
public interface BootstrapStatus {
    /** Returns the cause and a remedy if the host has bootstrap addresses but no connection at all. */
    Optional<String> bootstrapProblem();

    /** Returns the cause and a remedy for each bootstrap peer whose last dial has failed. */
    List<String> unreachableBootstrapPeers();

    /** Reports that a bootstrap peer with a reservation has disconnected. Call this on the host's event loop. */
    void onBootstrapRelayLost();

    /** Sets whether each bootstrap peer is redialed, however many other connections there are. Call this on the host's event loop. */
    void setAllBootstrapPeersNeeded(boolean needed);

    /** Dials the peers that multicast DNS finds from now on, if it is enabled. Call this on the host's event loop. */
    void dialLocalPeers();

    /** Resets the backoff. Call this on the host's event loop. */
    void onNetworkChange();

    /** Returns the {@link #bootstrapProblem} of a host. */
    static Optional<String> problemOf(ProtocolHost host) {
        return host instanceof BootstrapStatus status ? status.bootstrapProblem() : Optional.empty();
    }

    /** Returns the {@link #bootstrapProblem} of a peer's host. */
    static Optional<String> problemOf(Peer peer) {
        return problemOf(ProtocolHost.of(peer));
    }
}
