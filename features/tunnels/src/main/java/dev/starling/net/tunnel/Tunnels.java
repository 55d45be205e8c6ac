package dev.starling.net.tunnel;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import dev.starling.resumable.ResumableStreams;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Forwards TCP ports and Unix sockets between peers of the real world. Each connection is one stream with the protocol
 * id {@code /x/NAME}, as in Kubo's {@code ipfs p2p}. A half-close is passed on, and a broken connection becomes a TCP
 * reset. Between Starling peers, connections are {@linkplain ResumableStreams resumable}; see {@link #resumeTimeout}. This class is
 * thread-safe.
 *
 * <p>A {@linkplain TunnelAddress#udp UDP address} at both ends gives a tunnel for datagrams, with the same names and access control. Its
 * events and usage show all datagrams between one caller and the service as one connection, which closes after two idle minutes.
 *
 * <p>Each event is counted in the peer's status, as {@code host.tunnel-opened}, {@code -closed}, {@code -failed},
 * {@code -refused}, {@code -relayed}, {@code -waiting} or {@code -resumed}.
 */
public final class Tunnels {
    private static final String PREFIX = "/x/";
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{M}\\p{N}_./+-]{0,63}");
    /** The limit on forwarded connections, and a reserve for pings and other protocols, which must not wait behind them. */
    private static final int STREAMS = ConnectionSlots.PER_PEER + 64;

    private static final Duration RESUME_TIMEOUT = Duration.ofHours(1);
    private static final ReentrantLock REGISTRATION = new ReentrantLock();

    /** Registers the instance with its host, so that each host has only one. */
    private record Registration(Tunnels tunnels) implements HostProtocol {
        @Override
        public void end() {
            tunnels.streams.close();
        }
    }

    private final Peer peer;
    private final ProtocolHost host;
    private final AccessServer access;
    private final ConnectionSlots slots = new ConnectionSlots(ConnectionSlots.PER_PEER);
    private final List<Consumer<? super TunnelEvent>> listeners = new CopyOnWriteArrayList<>();
    private final TunnelStreams streams;
    final UdpTunnels udp;
    private volatile Duration resumeTimeout = RESUME_TIMEOUT;

    private Tunnels(Peer peer, ProtocolHost host) {
        this.peer = peer;
        this.host = host;
        access = new AccessServer(peer);
        udp = new UdpTunnels(peer, access);
        streams = new TunnelStreams(host, this::report);
        // From now on, the peer remembers the relays through which it connects.
        ResumableStreams.on(peer);
    }

    /** Returns the instance of a peer. */
    public static Tunnels on(Peer peer) {
        ProtocolHost host = ProtocolHost.of(peer);
        REGISTRATION.lock();
        try {
            return host.findProtocol(Registration.class)
                    .map(Registration::tunnels)
                    .orElseGet(() -> {
                        Tunnels made = new Tunnels(peer, host);
                        host.add(new Registration(made));
                        return made;
                    });
        } finally {
            REGISTRATION.unlock();
        }
    }

    /** Raises a peer's limit of concurrent streams over one connection from 256 to what 4,096 forwarded connections need. Both sides need it. */
    public static void allowManyConnections(PeerOptions options) {
        options.yamux(yamux -> yamux.streams(yamux.streams().inboundMax(STREAMS).outboundMax(STREAMS)));
    }

    /**
     * Returns the protocol id of a service.
     *
     * @param name 1 to 64 letters, digits and {@code _ . / + -}, beginning with a letter, a digit or an underscore
     * @throws PeerException with {@code PROTOCOL} if the name is invalid
     */
    public static String protocol(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "\"" + name
                            + "\" is not a valid service name; use 1 to 64 letters, digits and _ . / + -, such as ssh");
        }
        return PREFIX + name;
    }

    /**
     * Sets the time for which a connection waits to resume after its network path has failed. It applies to the exposures and services
     * that are created afterwards, and the smaller value of the two sides counts. The default is one hour. With zero, a connection
     * ends with the libp2p connection on which it began.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public Tunnels resumeTimeout(Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException("the resume timeout must not be negative, but is " + value);
        }
        resumeTimeout = value;
        return this;
    }

    /**
     * Returns the open connections and the traffic for each service and remote peer, without blocking. The totals of ended connections
     * are retained for the 1,024 most recent pairs.
     */
    public List<TunnelUsage> usage() {
        return streams.usage();
    }

    /** Returns the open libp2p connections with a peer and with the callers that act for it, oldest first, without blocking. */
    public List<Connection> connectionsOf(PeerId identity) {
        return peer.connections().stream()
                .filter(connection -> connection.isOpen()
                        && (connection.remote().equals(identity)
                                || access.principalOf(connection.remote()).equals(identity)))
                .toList();
    }

    /**
     * Lets other peers connect to a local server. The server sees them as clients on this machine, so it must not trust
     * that address more than the allowed peers. This method does not block.
     *
     * @param name the name of the service; see {@link #protocol}
     * @param allowed decides who may connect, before the target is contacted, and who learns the name. It is called on any thread, and must not
     *     block
     * @throws PeerException with {@code UNSUPPORTED} if the name is in use, or {@code PROTOCOL} if it is invalid
     */
    public Exposure expose(String name, TunnelAddress target, Predicate<? super PeerId> allowed) {
        Exposure exposure = newExposure(name, allowed);
        if (target.isUdp()) {
            exposure.start(udp, target);
        } else {
            exposure.start(peer, target);
        }
        return exposure;
    }

    /**
     * Like {@link #expose}, but a handler in this process serves each connection. With {@link RemoteService#open} on the other side, this needs
     * no socket, and also works in a simulation. The events of these connections have no byte counts.
     */
    public Exposure serve(String name, StreamHandler handler, Predicate<? super PeerId> allowed) {
        Objects.requireNonNull(handler, "handler");
        Exposure exposure = newExposure(name, allowed);
        exposure.start(peer, handler);
        return exposure;
    }

    /**
     * Hides the services whose names have a prefix, including those that are added later. Identify does not list them, and a peer
     * that a service does not allow gets the same responses whether the service exists or not. This method does not block.
     *
     * @param prefix the beginning of a {@linkplain #protocol name}
     * @param members selects the peers that are told that there is no such service; the others are told that access is denied. It is
     *     called on the thread of a request
     * @throws PeerException with {@code PROTOCOL} if the prefix is invalid
     */
    public Tunnels hideServices(String prefix, Predicate<? super PeerId> members) {
        Objects.requireNonNull(members, "members");
        for (String start : List.of(protocol(prefix), ResumeCodec.openProtocol(protocol(prefix)))) {
            InternalHost.of(host)
                    .hide(start, (id, caller) -> access.allows(prefix + id.substring(start.length()), caller));
        }
        access.hide(prefix, members);
        return this;
    }

    /**
     * Sets a step that runs before the rules decide about a caller, for example to learn of a revocation. A new connection waits for it,
     * and so do a connection that resumes and UDP datagrams that follow a pause. This method does not block.
     *
     * @param callers selects the callers for which the step runs. It is called on any thread but an event loop
     * @param step may block for a few seconds
     */
    public Tunnels beforeAccess(Predicate<? super PeerId> callers, Consumer<? super PeerId> step) {
        access.beforeDecision(Objects.requireNonNull(callers, "callers"), Objects.requireNonNull(step, "step"));
        return this;
    }

    private Exposure newExposure(String name, Predicate<? super PeerId> allowed) {
        Objects.requireNonNull(allowed, "allowed");
        protocol(name);
        return new Exposure(peer, name, allowed, access, context(event -> report(event.asExposed())));
    }

    /**
     * Returns another peer's service, without connecting to it.
     *
     * @throws PeerException with {@code PROTOCOL} if the name is invalid
     */
    public RemoteService service(Ticket remote, String name) {
        protocol(name);
        return new RemoteService(peer, remote::connect, Optional.of(remote.peerId()), name, context(this::report));
    }

    /**
     * Returns the service of the peer at an address, without connecting to it. If the address has no peer id, any peer
     * that responds there is trusted.
     *
     * @throws PeerException with {@code PROTOCOL} if the name is invalid
     */
    public RemoteService service(Multiaddr remote, String name) {
        protocol(name);
        return new RemoteService(
                peer, (from, timeout) -> from.connect(remote, timeout), remote.peerId(), name, context(this::report));
    }

    /** Forwards a local address to another peer's service, like {@link #forward(RemoteService, TunnelAddress)}. */
    public Forwarding forward(Ticket remote, String name, TunnelAddress local) {
        return forward(service(remote, name), local);
    }

    /**
     * Listens at a local address, and forwards each connection to a service. Every program that can connect to this
     * address uses this peer's permission. This method does not contact the other peer. If that fails later, the local
     * connection is reset and a {@code FAILED} event has the reason.
     *
     * @throws PeerException with {@code CANNOT_BIND} if the address cannot be bound
     */
    public Forwarding forward(RemoteService service, TunnelAddress local) {
        Forwarder forwarder = local.isUdp()
                ? new UdpForwarder(peer, service, local, udp, context(this::report))
                : new TcpForwarder(peer, service, local, slots, this::report);
        forwarder.start();
        return new Forwarding(forwarder);
    }

    /** Adds a listener for the events of all tunnels of this peer. It is called concurrently, on the connections' threads. */
    public Tunnels onEvent(Consumer<? super TunnelEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        listeners.add(listener);
        return this;
    }

    private TunnelContext context(Consumer<TunnelEvent> events) {
        return new TunnelContext(events, streams, resumeTimeout);
    }

    private void report(TunnelEvent event) {
        host.incrementCounter("tunnel-" + event.kind().name().toLowerCase(Locale.ROOT));
        Callbacks.forEach(listeners, listener -> listener.accept(event));
    }
}
