package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.PeerBook;
import java.util.List;

/**
 * A request to find the addresses of a peer that the host cannot reach at any known address. Use it only on the host's
 * event loop.
 */
public interface PeerSearch {
    /** Returns the id of the peer to find. */
    PeerId peer();

    /**
     * Reports addresses at which the peer may be reachable. The host dials them immediately, or after the dials in
     * progress.
     */
    void found(List<Multiaddr> addresses);

    /**
     * Reports addresses like {@link #found}, if a remote peer has supplied them. See
     * {@link ProtocolHost#connectUntrusted}.
     */
    default void foundUntrusted(List<Multiaddr> addresses, IpAddress source) {
        found(PeerBook.acceptableIpAddresses(addresses, source));
    }

    /**
     * Registers a lookup in progress, so that the search does not fail while it may still find addresses.
     *
     * @return a task to run on the host's event loop when the lookup has finished
     */
    Runnable beginLookup();

    /** Adds a task that stops a lookup. It runs on the host's event loop when this search is over. */
    default void onCancel(Runnable task) {}

    /** Returns whether the search has succeeded, failed or been cancelled. */
    boolean isOver();
}
