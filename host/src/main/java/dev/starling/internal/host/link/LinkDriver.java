package dev.starling.internal.host.link;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.faults.StreamFaults;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Provides the byte streams, name resolution and local discovery of a world to one peer. All methods may be called from
 * any thread unless they state otherwise.
 */
@SuppressWarnings("exports") // Only Starling's own modules use this interface.
public interface LinkDriver extends Transport, TimedFetcher, AutoCloseable {
    /** Returns the host's event loop, on which the peer manages its connections and runs its protocols. */
    LinkLoop hostLoop();

    /** Runs a task that only reads on the host's event loop. Between the events of a simulation, it does not change the run. */
    default void inspectHost(Runnable reader) {
        hostLoop().execute(reader);
    }

    /** Returns the world's transports that have their own streams, such as QUIC. They close with this driver, which also counts for them. */
    default List<ConnectionTransport> connectionTransports() {
        return List.of();
    }

    /**
     * Returns whether this world can dial the address, such as {@code /ip4|ip6/…/tcp/…} with or without {@code /ws}.
     */
    @Override
    boolean dials(Multiaddr address);

    /**
     * Starts listening and returns when the port is bound.
     *
     * @param acceptor called on the event loop of each accepted link
     * @throws dev.starling.peer.PeerException with {@code BAD_ADDRESS} if the address is not supported,
     *     {@code CANNOT_BIND} if it cannot be bound, or {@code CLOSED}
     */
    @Override
    Listening listen(Multiaddr address, LinkAcceptor acceptor);

    /**
     * Starts to dial. Unless the dial is cancelled, exactly one callback is called, once. The world's own timeout is
     * very long, so the caller should cancel the dial when its own timeout elapses.
     *
     * @param connected called on the new link's event loop
     * @param failure called on the host's event loop
     */
    @Override
    default Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, DialMode.Kind.USUAL, connected, failure);
    }

    /** Dials like {@link #dial(Multiaddr, LinkAcceptor, Dialing.Failure)}, with a choice of the local port or address. */
    Dialing dial(Multiaddr address, DialMode mode, LinkAcceptor connected, Dialing.Failure failure);

    /**
     * Resolves an address that starts with {@code /dns}, {@code /dns4}, {@code /dns6} or {@code /dnsaddr}.
     *
     * @param answer called once on the host's event loop, never inside this call; failed lookups are listed in its
     *     problems
     */
    default Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        hostLoop()
                .execute(() -> answer.accept(new DnsaddrOutput.Done(
                        List.of(), List.of(address + ": this world cannot resolve host names"))));
        return () -> {};
    }

    /**
     * Resolves an address like {@link #resolve(Multiaddr, Consumer)}, and reports addresses before the slowest lookup has ended.
     *
     * @param early called on the host's event loop with addresses that {@code answer} will also list
     */
    default Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        return resolve(address, answer);
    }

    /**
     * Opens a WebSocket connection for text messages.
     *
     * @param server a {@code ws://} or {@code wss://} URL
     * @param handler called on any thread, one call at a time
     * @throws dev.starling.peer.PeerException with {@code UNSUPPORTED} if the world has no WebSocket servers, or
     *     {@code BAD_ADDRESS}
     */
    TextLink openWebSocket(URI server, TextLink.Handler handler);

    /**
     * Performs an HTTP GET request and returns the response body. This method blocks, so do not call it on an event
     * loop.
     *
     * @throws dev.starling.peer.PeerException with {@code UNSUPPORTED} if the world does not support HTTP,
     *     {@code BAD_ADDRESS}, {@code UNREACHABLE}, {@code PROTOCOL} for an unexpected response, or {@code TOO_LARGE}
     */
    default byte[] fetch(WebQuestion request) {
        return fetch(request, Duration.ofSeconds(15));
    }

    /**
     * Starts to discover peers in the local network with multicast DNS.
     *
     * @param events receives found and lost peers, which are not authenticated, on the host's event loop
     * @throws dev.starling.peer.PeerException with {@code UNSUPPORTED} if the world has no local networks
     */
    LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events);

    /**
     * Starts one query. This method and the cancellation of its result may be called from any thread.
     *
     * @param response called at most once, on any thread, and must not block. It receives {@link TxtRecords#NONE} if the name has no such records,
     *     and is not called if no name server responds, so the caller needs a timeout
     */
    Resolving resolveTxt(String name, Consumer<TxtRecords> response);

    /**
     * Starts to dial through the proxy. The link's remote address is the given host and port.
     *
     * @param host a name or an IP address
     * @param allowed the filter for the addresses of the host
     * @return empty if no proxy applies to this host, so that the caller must dial directly
     */
    default Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return Optional.empty();
    }

    /** Returns whether {@link #dialThroughProxy} would use a proxy. */
    default boolean hasProxyFor(String host, int port) {
        return false;
    }

    /** Returns the one address to which the peer's sockets are bound, if there is one. */
    default ListenIp listenIp() {
        return ListenIp.NONE;
    }

    /** Returns whether this world is a simulation. */
    default boolean isSimulated() {
        return false;
    }

    /** Returns the faults for the streams of a new connection, if a test follows the steps of this peer. */
    default Optional<StreamFaults> streamFaults() {
        return Optional.empty();
    }

    /** Returns the memory limits of the driver's owner. */
    HeapBudgets budgets();

    /** Tests whether this machine has an IPv6 address. */
    boolean hasIpv6();

    /** Writes a message that is not an error to the world's log. */
    void inform(String message);

    /**
     * Returns the world's link counters. Every world provides the gauge {@code links-open}, the totals
     * {@code links-dialed}, {@code links-accepted}, {@code link-bytes-in} and {@code link-bytes-out}, and
     * {@code dials-failed-CODE} for each failure code.
     */
    SortedMap<String, Long> counters();

    /**
     * Aborts all links, notifies their handlers, and stops all listeners and dials. Blocks until everything is
     * released, so do not call it on an event loop. This method is idempotent.
     */
    @Override
    void close();
}
