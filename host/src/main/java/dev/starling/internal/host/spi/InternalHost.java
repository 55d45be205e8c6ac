package dev.starling.internal.host.spi;

import dev.starling.config.YamuxConfig;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.names.RepeatedLookup;
import dev.starling.internal.host.observe.PeerObservers;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.serving.Alarms;
import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.serving.Linger;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The services of a libp2p host for Starling's own protocols. Methods may be called from any thread and do not block, unless they state otherwise. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface InternalHost extends ProtocolHost {
    /**
     * Returns the internal view of a host.
     *
     * @throws PeerException with {@code UNSUPPORTED} if Starling has not created it
     */
    static InternalHost of(ProtocolHost host) {
        return Internals.cast(host, InternalHost.class);
    }

    // ---- shared state

    ProblemLog problems();

    /** Counts and logs one refusal, eviction or loss that a limit has caused. */
    default void reached(Limit limit) {
        problems().limits().reached(limit, eventLoop().nowNs());
    }

    PeerObservers observers();

    HeapBudgets budgets();

    /** Returns whether the host runs in a simulation. */
    boolean isSimulated();

    Linger linger();

    InFlight inFlight();

    Alarms alarms();

    @Override
    InternalProtocolStore protocolStore(String name);

    /**
     * Gives a running host that has no store one for the protocols that start later. Storage areas that are in use stay in memory. The
     * caller closes the store after the peer.
     */
    void attachStore(PeerStore store);

    // ---- threads and handlers

    WaitPoint waitPoint();

    /** See {@link dev.starling.internal.host.WorldDriver#computingThreads}. */
    @Nullable
    Executor computingThreads();

    /** Returns whether the host is draining or closing. */
    boolean isStopping();

    /** See {@link dev.starling.internal.host.WorldDriver#interrupter}. */
    Runnable interrupter();

    /**
     * Passes an exception to the world's failure handler, at most once a minute for each handler.
     *
     * @param handler a description such as "the handler of /add/1.0.0"
     */
    void handlerFailed(String handler, Exception cause);

    // ---- protocol ids

    /**
     * Leaves the protocol ids with a prefix out of identify, and rejects them in a negotiation as if they had no handler.
     *
     * @param visible decides whether a peer may negotiate such an id all the same. It runs on event loops, and must not block
     */
    void hide(String prefix, BiPredicate<String, PeerId> visible);

    /**
     * Shows one protocol id only to some peers. Identify lists it for them, and the others cannot negotiate it. No change causes a push.
     * Both callbacks run on event loops, and must not block.
     *
     * @param refused receives each other peer that tries to negotiate it
     * @return what ends the restriction; run it after the handler is removed
     */
    Runnable restrict(String id, Predicate<PeerId> allowed, Consumer<PeerId> refused);

    /** Removes the handler of a protocol id, and announces the change to the connected peers. Does not block. */
    void withdraw(String protocolId);

    // ---- streams that outlive their connections

    /** Returns the limits of ordinary streams. */
    YamuxConfig yamux();

    /**
     * Dials an additional connection at only these addresses, regardless of their backoff. The protocols learn of a success through
     * {@code HostProtocol.opened}. Call this and the result on the host's event loop.
     *
     * @return a task that cancels the dial
     */
    Runnable redial(PeerId peer, List<Multiaddr> addresses, long timeoutNs);

    /** Runs a handler on its own thread, and ends the stream afterwards. */
    void serve(ApplicationStream stream, StreamHandler handler);

    /** Delivers an event to the application's connection listeners. */
    void publish(ConnectionEvent event);

    /** Counts bytes that were written but not delivered. */
    void undelivered(long bytes);

    // ---- tags and bootstrap peers

    /** Returns whether a tag protects a peer or gives it a weight, as for a relay or a bootstrap peer. Call this on the host's event loop. */
    boolean isValued(PeerId peer);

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

    /** Resets the backoff of the bootstrap peers. Call this on the host's event loop. */
    void onNetworkChange();

    // ---- options that one thread at a time can change while the connections stay open

    /** Replaces the bootstrap peers, and the number of connections below which they are dialed. */
    void setBootstrap(List<Multiaddr> addresses, int redialThreshold);

    /** Sets the security protocols of new connections. */
    void setSecurity(List<String> protocols);

    void setMdns(boolean enabled);

    /** Returns the listen addresses as they were requested, with wildcards and port 0. */
    List<Multiaddr> listeners();

    /** Binds and advertises an address, or throws like {@link dev.starling.peer.protocol.Transport#listen}. */
    void addListener(Multiaddr address);

    void removeListener(Multiaddr address);

    // ---- sockets and names

    ListenIp listenIp();

    /** Adds a transport that has its own streams, and returns the task that removes it. It takes precedence over those of the world. */
    Runnable addTransport(ConnectionTransport transport);

    /** Like {@link #acceptor}, for a connection that has its own streams. */
    ConnectionAcceptor connectionAcceptor();

    /** Returns the peer's UDP sockets outside libp2p that can have a port mapping. */
    List<MappableSocket> mappableUdpSockets();

    /**
     * Opens a text connection to a WebSocket server like {@link dev.starling.internal.host.link.LinkDriver#openWebSocket}, or to a
     * peer at a {@link dev.starling.internal.host.protocol.TextStreams#url}.
     *
     * @param handler called on any thread, one call at a time; must not block
     */
    TextLink openWebSocket(URI server, TextLink.Handler handler);

    /** See {@link dev.starling.internal.host.link.LinkDriver#dialThroughProxy}. */
    Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure);

    /** See {@link dev.starling.internal.host.link.LinkDriver#resolveTxt}. */
    Resolving resolveTxt(String name, Consumer<TxtRecords> response);

    /** Starts a {@link RepeatedLookup}, whose failures the host reports as warnings. May be called from any thread. */
    RepeatedLookup lookUp(Multiaddr name, Consumer<List<Endpoint>> results);
}
