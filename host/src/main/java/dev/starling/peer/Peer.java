package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A local peer with an identity, its sockets and its protocols. Open one with {@link World#peer(Consumer)}. A peer has
 * two independent protocol stacks, each with its own peer id:
 *
 * <ul>
 *   <li><b>libp2p</b> provides connections and streams. The main methods are {@link #peerId()}, {@link #addresses()},
 *       {@link #handle}, {@link #connect(Multiaddr)} and {@link #open(PeerId, String...)}.
 *   <li>The <b>Stream Relay Protocol</b> (SRP) provides groups over UDP. Its methods are {@link #srpId()},
 *       {@link #joinGroup(String, String)}, {@link #natDetection()}, {@link #srpEndpoint()}, {@link #addSrpBootstrap},
 *       {@link #onGroupMessage}, {@link #srpLink} and {@link #awaitSrpLinks}. If the peer was opened with
 *       {@link PeerOptions#srp(boolean) srp(false)}, they fail with {@code UNSUPPORTED}, except for {@code id} and
 *       {@code link}.
 * </ul>
 *
 * <p>This type is thread-safe. Do not call its blocking methods from a callback that runs on an event loop.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface Peer extends AutoCloseable {
    /** Returns this peer's key pair. */
    Identity identity();

    /**
     * Returns this peer's SRP id, which is the 32-byte SHA-256 hash of its public key. For libp2p, use
     * {@link #peerId()}.
     */
    Bytes srpId();

    /**
     * Returns the {@linkplain PeerOptions#label(String) label} from the options, or by default the first eight
     * hexadecimal digits of {@link #srpId()}.
     */
    String label();

    /**
     * Returns the address to which the main SRP socket is bound.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the peer was opened without the Stream Relay Protocol
     */
    Endpoint srpEndpoint();

    /**
     * The result of SRP's NAT detection. Instances are immutable and thread-safe.
     *
     * @param natType the type of the NAT in front of this peer: {@code unrestricted}, {@code addr-restricted},
     *     {@code port-restricted} or {@code endpoint-restricted}
     * @param endpoint the address at which other peers see this peer
     */
    record Reachability(String natType, Endpoint endpoint) {}

    /**
     * Returns a result that completes when SRP has detected the NAT type, after which the peer can join groups and
     * publish. It fails with {@code CLOSED} if the peer is closed first. For libp2p, use {@link #awaitReachable}.
     */
    Pending<Reachability> natDetection();

    /**
     * Adds an SRP bootstrap peer at run time, without blocking. This peer pings it and links with it if it responds.
     */
    void addSrpBootstrap(Endpoint endpoint);

    /**
     * Joins a group that has no secret, so anyone who knows or guesses its name can read and write its messages. It has
     * the reference implementation's format, with the name as its
     * secret. See {@link #joinGroup(GroupKeys)}.
     */
    default PeerGroup joinOpenGroup(String name) {
        return joinGroup(GroupKeys.reference(name, name));
    }

    /**
     * Joins the group with the given name and shared secret. See {@link GroupKeys#derive} and
     * {@link #joinGroup(GroupKeys)}.
     *
     * @throws IllegalArgumentException if the secret is empty
     */
    default PeerGroup joinGroup(String name, String secret) {
        return joinGroup(GroupKeys.derive(name, secret));
    }

    /**
     * Joins an SRP group without waiting for other members. Further calls with equal keys return the same object.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the peer was opened without SRP, {@code CLOSED} if it is
     *     closed, or {@code BUSY} if its command queue is full
     */
    PeerGroup joinGroup(GroupKeys keys);

    /**
     * Subscribes to the messages of all joined groups. The handler runs on its own thread, one message at a time, and
     * may block.
     */
    Subscription onGroupMessage(Consumer<Message> handler);

    /** Returns this peer's libp2p id, which other peers use to connect to it. */
    default PeerId peerId() {
        return identity().peerId();
    }

    /**
     * Returns the libp2p addresses at which other peers can connect, each ending with this peer's id. The list can
     * include relay addresses and changes over time. It is empty if the peer has no libp2p listener. The SRP address is
     * {@link #srpEndpoint()}.
     */
    List<Multiaddr> addresses();

    /**
     * Registers a handler for the streams that other peers open with a protocol id, until the subscription is closed.
     * Each stream is served on its own thread. These threads do not prevent the JVM from exiting, so end a server's
     * {@code main} with {@link World#awaitClose}.
     *
     * <p>A stream is closed when its handler returns, and reset if the handler throws. A {@link PeerException} is only
     * counted. Other exceptions are reported to the world's failure handler: the first for each protocol immediately,
     * and then at most one per minute.
     *
     * @param protocol a protocol id such as {@code /echo/1.0.0}
     * @throws PeerException with {@code UNSUPPORTED} if the protocol already has a handler, or {@code PROTOCOL} if the
     *     id is empty, is too long or contains a line break
     */
    Subscription handle(String protocol, StreamHandler handler);

    /**
     * Returns an existing connection to a peer, or dials a new one and blocks until its handshake is complete.
     *
     * @param addresses the addresses of one peer, which are dialed concurrently. If they end with {@code /p2p/ID}, the
     *     remote peer must authenticate with that id
     * @param timeout the maximum time to wait. Dials that get no response or have no route are repeated until then; a
     *     rejection, such as a closed port, ends the call at once
     * @throws PeerException with {@code UNREACHABLE} and the result of each attempt, {@code BAD_ADDRESS} if the
     *     addresses name different peers, {@code TIMEOUT}, or {@code CLOSED} if this peer is closed
     */
    Connection connect(List<Multiaddr> addresses, Duration timeout);

    /** Connects to one address like {@link #connect(List, Duration)}, blocking for up to 30 seconds. */
    default Connection connect(Multiaddr address) {
        return connect(List.of(address), Duration.ofSeconds(30));
    }

    /** Connects to one address like {@link #connect(List, Duration)}, blocking for up to {@code timeout}. */
    default Connection connect(Multiaddr address, Duration timeout) {
        return connect(List.of(address), timeout);
    }

    /**
     * Connects to a peer by id like {@link #connect(List, Duration)}, blocking for up to {@code timeout}. The peer is
     * looked up in the peer store, at the relays that both peers use, and in any DHT that this peer has joined.
     */
    default Connection connect(PeerId peer, Duration timeout) {
        return connect(Multiaddr.of(peer), timeout);
    }

    /**
     * Blocks until peers in other networks can connect to this peer over libp2p: it holds a relay reservation, or it
     * has a public address and no bootstrap peer that relays.
     *
     * @return false if the timeout elapses first
     * @throws PeerException with {@code CLOSED} if this peer is closed
     */
    boolean awaitReachable(Duration timeout);

    /**
     * Dials a new connection even if one to the same peer exists. Otherwise it blocks and fails like
     * {@link #connect(List, Duration)}.
     */
    Connection dialNewConnection(List<Multiaddr> addresses, Duration timeout);

    /**
     * Connects to an address if necessary and opens a stream for the first of the protocols that the remote peer
     * supports. Each of the two steps blocks for up to 30 seconds.
     *
     * @throws PeerException with the codes of {@link #connect(List, Duration)} and {@link Connection#open(String...)}
     */
    default Stream open(Multiaddr address, String... protocols) {
        return connect(address).open(protocols);
    }

    /**
     * Opens a stream like {@link #open(Multiaddr, String...)}, to a peer that is looked up as in
     * {@link #connect(PeerId, Duration)}.
     */
    Stream open(PeerId peer, String... protocols);

    /**
     * Opens a stream like {@link #open(Multiaddr, String...)}. The timeout applies separately to the connection attempt
     * and to the protocol negotiation.
     */
    default Stream open(Multiaddr address, Duration timeout, String... protocols) {
        return connect(address, timeout).open(timeout, protocols);
    }

    /**
     * Opens a stream like {@link #open(PeerId, String...)}. The timeout applies separately to the connection attempt
     * and to the protocol negotiation.
     */
    default Stream open(PeerId peer, Duration timeout, String... protocols) {
        return connect(peer, timeout).open(timeout, protocols);
    }

    /**
     * Starts {@link #connect(Multiaddr, Duration)} without blocking. Cancelling the result stops the dials and lookups that no
     * other caller is waiting for. A connection that is already established stays open.
     */
    default Pending<Connection> connectAsync(Multiaddr address, Duration timeout) {
        return supplyAsync(() -> connect(address, timeout), shared -> {});
    }

    /** Starts {@link #connect(PeerId, Duration)} without blocking. See {@link #connectAsync(Multiaddr, Duration)}. */
    default Pending<Connection> connectAsync(PeerId peer, Duration timeout) {
        return supplyAsync(() -> connect(peer, timeout), shared -> {});
    }

    /**
     * Starts {@link #open(Multiaddr, Duration, String...)} without blocking. Cancelling the result stops the connection attempt
     * like {@link #connectAsync(Multiaddr, Duration)}, and resets the stream if it has been requested.
     */
    default Pending<Stream> openAsync(Multiaddr address, Duration timeout, String... protocols) {
        String[] proposed = protocols.clone();
        return supplyAsync(() -> open(address, timeout, proposed), Stream::reset);
    }

    /**
     * Starts {@link #open(PeerId, Duration, String...)} without blocking. See {@link #openAsync(Multiaddr, Duration, String...)}.
     */
    default Pending<Stream> openAsync(PeerId peer, Duration timeout, String... protocols) {
        String[] proposed = protocols.clone();
        return supplyAsync(() -> open(peer, timeout, proposed), Stream::reset);
    }

    /**
     * Runs any blocking operation on a new thread of this peer, and returns its result or its exception. Cancelling the result
     * interrupts that thread, in either world. The result fails with {@code CLOSED} if this peer closes first, and with
     * {@code BUSY} if 65,536 operations are already running.
     *
     * @param operation returns a value that is not null
     * @param discard releases a value that arrives after the cancellation; it must not block
     */
    <T> Pending<T> supplyAsync(Supplier<? extends T> operation, Consumer<? super T> discard);

    /** Returns a snapshot of the established libp2p connections, oldest first. */
    List<Connection> connections();

    /**
     * Adds a listener for libp2p connection and stream events, until the subscription is closed. The listener runs on
     * the host's event loop, receives events in order, and must not block. To see events from the start, use
     * {@link PeerOptions#onConnection}.
     */
    Subscription onConnection(Consumer<ConnectionEvent> listener);

    /**
     * Drops the libp2p connections to a peer, and neither dials nor accepts it for the given duration.
     * {@link Duration#ZERO} lifts the ban. Bans are not persisted. This method does not block.
     */
    void ban(PeerId peer, Duration duration);

    /**
     * Sets a connection manager tag for a peer, whether or not it is connected. When there are too many connections,
     * those to the peers with the lowest sum of tag values are closed first. This method does not block.
     *
     * @param name the name of the tag; setting the same name again replaces the tag
     * @param value the weight of the tag; 0 removes it unless {@code protect} is true
     * @param protect whether the peer's connections are exempt from trimming
     */
    void tag(PeerId peer, String name, int value, boolean protect);

    /** Returns this peer's libp2p host, starting it if necessary. It is for authors of protocols and transports. */
    ProtocolHost protocolHost();

    /**
     * Returns a snapshot of this peer's counters, SRP links and message cache. Blocks briefly while it consults the
     * event loops.
     *
     * @throws PeerException with {@code TIMEOUT} if the SRP event loop does not respond within 5 seconds
     */
    PeerStatus status();

    /**
     * Returns the SRP link to a peer, whether direct or proxied, or empty if there is no link. Blocks briefly while it
     * consults the event loop. For libp2p, use {@link #connections()}.
     *
     * @param peerId the remote peer's 32-byte SRP id
     * @throws PeerException with {@code TIMEOUT} if the event loop does not respond within 5 seconds
     */
    Optional<PeerStatus.Link> srpLink(Bytes peerId);

    /**
     * Blocks until this peer has SRP links to at least {@code count} peers, including bootstrap nodes. libp2p
     * connections do not count.
     *
     * @return false if the timeout elapses first
     */
    boolean awaitSrpLinks(int count, Duration timeout);

    /**
     * Shuts this peer down gracefully: refuses new streams for its handlers, blocks until the work in progress has finished or
     * the timeout has elapsed, resets what remains, and {@linkplain #close closes} the peer.
     *
     * <p>The work in progress consists of the running stream handlers, the streams that this peer has opened and not closed,
     * its asynchronous operations, and the unconfirmed data that {@link #close} describes.
     * Meanwhile the peer can still connect and open streams, because a handler may need to.
     * Delivering the written data also ends at the timeout, but gets at least one second.
     *
     * <p>An interrupt ends the wait early, and the interrupt status remains set. So does a concurrent call with an earlier
     * deadline. A handler that calls this method does not wait for itself.
     *
     * @return what was cut off
     */
    DrainReport drain(Duration timeout);

    /** Returns whether {@link #drain} has begun. A handler that serves many requests on one stream should then stop after the current one. */
    boolean isDraining();

    /** Returns whether this peer has ended, through its own {@link #close} or its world's. A loop that retries a call should then stop. */
    boolean isClosed();

    /**
     * Closes this peer: persists its state, closes its sockets and stops its handlers. Blocked calls fail with
     * {@code CLOSED}.
     *
     * <p>It first waits for data that no other peer has confirmed: messages of groups and topics, edits of
     * documents, and DHT records. After 5 seconds without progress, or 30 seconds in total, it logs a warning for what remains.
     * It does not wait on an event loop, after an interrupt, or
     * if the peer has neither a connection nor a means to find other peers. Use {@link #drain} for another timeout.
     *
     * <p>It then blocks while data written to streams is delivered. An open stream is closed after its data, or
     * reset if a write was refused because of the shutdown. The wait ends after 30 seconds without progress, or after
     * 10 minutes in total. Undelivered data is counted in {@code host.undelivered-bytes} and reported to the world's
     * failure handler.
     *
     * @throws PeerException with {@code UNREACHABLE} after the peer has closed, if a group message is lost because it was neither stored
     *     nor sent, and the application has not asked for its {@linkplain Publication#holders holders}; with {@code STORAGE} if
     *     the store has failed to write a document's edits that no other peer has
     */
    @Override
    void close();
}
