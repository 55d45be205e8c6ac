package dev.starling.internal.host.spi;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The groups of one peer. {@link Peer} has methods for groups, so the world installs this feature when it creates a peer. The feature is not
 * a {@code HostProtocol}, because it runs without libp2p. Any thread may call these methods.
 */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface GroupService {
    /** Creates the service of a peer that has not been opened yet, and starts nothing. */
    @FunctionalInterface
    interface Factory {
        GroupService create(InternalPeer peer, PeerSettings options, WorldDriver driver);
    }

    /**
     * Opens the service. The peer calls this once, before libp2p listens.
     *
     * @throws PeerException if an address cannot be bound
     */
    void open();

    /** Starts to resolve the bootstrap peers that have host names. The peer calls this once, after libp2p listens. */
    void resolveBootstrapNames();

    /** Notifies the other peers that this one is leaving, and stores the known peers. */
    void stop();

    /** Fails all pending operations, after the world has shut the peer down. */
    void closed(String reason);

    /** Returns whether the service has no link and no peer to contact. */
    boolean isIsolated();

    /** Returns the sockets for which the host should map a port. */
    List<MappableSocket> mappableSockets();

    /** Returns the address of the main socket if that is open. */
    Optional<Endpoint> boundEndpoint();

    /** Returns {@link Peer#status} without the counters of libp2p and of the limits. The caller may add counters. */
    PeerStatus status();

    /** Implements {@link Peer#joinGroup(GroupKeys)}. */
    PeerGroup join(GroupKeys keys);

    /** Implements {@link Peer#onGroupMessage}. */
    Subscription onMessage(Consumer<Message> handler);

    /** Implements {@link Peer#srpEndpoint}. */
    Endpoint endpoint();

    /** Implements {@link Peer#natDetection}. */
    Pending<Peer.Reachability> natDetection();

    /** Implements {@link Peer#addSrpBootstrap}. */
    void addBootstrap(Endpoint endpoint);

    /** Implements {@link Peer#srpLink}. */
    Optional<PeerStatus.Link> link(Bytes peerId);

    /** Implements {@link Peer#awaitSrpLinks}. */
    boolean awaitLinks(int count, Duration timeout);
}
