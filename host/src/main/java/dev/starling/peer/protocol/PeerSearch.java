package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peerstore.PeerBook;
import java.util.List;

/** Somebody wants a connection with a peer, and the host knows no address at which it answers. On the home loop. */
public interface PeerSearch {
    PeerId peer();

    /** Where the peer may be reached: dialed at once, or after those that are being dialed. */
    void found(List<Multiaddr> addresses);

    /** As {@link #found}, for addresses that a remote peer has supplied; see {@link ProtocolHost#connectUntrusted}. */
    default void foundUntrusted(List<Multiaddr> addresses, IpAddress source) {
        found(PeerBook.acceptableIpAddresses(addresses, source));
    }

    /**
     * Says that more may be found later, so that nobody is told before that there is none.
     *
     * @return to be run once, when nothing more will come
     */
    Runnable looking();

    /** Whether nobody waits any more. */
    boolean isOver();
}
