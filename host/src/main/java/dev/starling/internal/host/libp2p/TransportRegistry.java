package dev.starling.internal.host.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.LruCache;
import dev.starling.internal.host.PathDelay;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.host.transport.UpgradedLink;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes each address to its transport, which is the first of these that handles it:
 *
 * <ol>
 *   <li>a protocol's transport with its own streams, such as webrtc-direct;
 *   <li>a protocol's transport of byte streams, such as circuit relay, or the user's proxy for a bootstrap peer;
 *   <li>a transport of the world with its own streams, which is QUIC;
 *   <li>the world's byte streams, which are TCP and WebSocket. Its error message lists the supported addresses.
 * </ol>
 *
 * <p>The host gets each byte stream as an {@link UpgradedLink}. This class is thread-safe.
 */
final class TransportRegistry {
    private static final int CONTACTED_MAX = 4096;

    private final LinkDriver world;
    private final @Nullable PathDelay delay;
    private final List<ConnectionTransport> added = new CopyOnWriteArrayList<>();
    private final List<Transport> others = new CopyOnWriteArrayList<>();
    private final BiConsumer<String, RuntimeException> failed;
    /** The modes that requests have chosen for their addresses. */
    private final Map<Multiaddr, DialMode> modes = new ConcurrentHashMap<>();
    /** The public IP addresses to which a listening port may have sent packets. */
    private final LruCache<IpAddress, Boolean> contacted = new LruCache<>(CONTACTED_MAX);

    private volatile Supplier<List<Multiaddr>> seeds = List::of;
    private final ProxiedSeeds proxied;

    /**
     * @param delay the artificial latency of the world's byte streams, or null for none
     * @param failed receives the exceptions that the protocols' transports throw
     */
    TransportRegistry(LinkDriver world, @Nullable PathDelay delay, BiConsumer<String, RuntimeException> failed) {
        this.world = world;
        this.delay = delay;
        this.failed = failed;
        proxied = new ProxiedSeeds(world, () -> seeds.get());
        others.add(proxied);
    }

    LinkDriver world() {
        return world;
    }

    LinkLoop hostLoop() {
        return world.hostLoop();
    }

    /** Sets the source of the bootstrap addresses, which are dialed through the user's proxy. */
    void setSeeds(Supplier<List<Multiaddr>> addresses) {
        seeds = addresses;
    }

    void add(List<Transport> transports) {
        others.addAll(transports);
    }

    void remove(List<Transport> transports) {
        others.removeAll(transports);
    }

    /** Adds a transport, and returns the task that removes it. */
    Runnable add(ConnectionTransport transport) {
        added.add(transport);
        return () -> added.remove(transport);
    }

    /** Returns the address's transport if that has its own streams. */
    private Optional<ConnectionTransport> withOwnStreams(Multiaddr address) {
        return firstFor(address, added)
                .or(() -> protocolTransport(address).isPresent()
                        ? Optional.empty()
                        : firstFor(address, world.connectionTransports()));
    }

    private static Optional<ConnectionTransport> firstFor(Multiaddr address, List<ConnectionTransport> transports) {
        for (ConnectionTransport transport : transports) {
            if (transport.handles(address)) {
                return Optional.of(transport);
            }
        }
        return Optional.empty();
    }

    private Optional<Transport> protocolTransport(Multiaddr address) {
        for (Transport transport : others) {
            try {
                if (transport.dials(address)) {
                    return Optional.of(transport);
                }
            } catch (RuntimeException e) {
                failed.accept(
                        "a transport's address check for "
                                + address.components().getFirst(),
                        e);
            }
        }
        return Optional.empty();
    }

    boolean dials(Multiaddr address) {
        return withOwnStreams(address)
                .map(transport -> transport.canDial(address))
                .orElseGet(() -> protocolTransport(address).isPresent() || world.dials(address));
    }

    void prepare(Multiaddr address) {
        withOwnStreams(address)
                .ifPresentOrElse(
                        transport -> transport.prepare(address),
                        () -> protocolTransport(address).orElse(world).prepare(address));
    }

    // ---- connections

    Listening listen(Multiaddr address, ConnectionAcceptor acceptor) {
        return withOwnStreams(address)
                .map(transport -> transport.listen(address, acceptor))
                .orElseGet(() -> listenForLinks(address, upgrading(acceptor)));
    }

    /** Dials like {@link ConnectionTransport#dial}. */
    Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure) {
        Optional<ConnectionTransport> transport = withOwnStreams(address);
        if (transport.isEmpty()) {
            return dialLink(address, mode, upgrading(connected), failure);
        }
        if (!added.contains(transport.get())) {
            markContacted(address, mode);
        }
        return transport.get().dial(address, mode, connected, failure);
    }

    // ---- byte streams

    /** Returns an acceptor that passes each link to {@code acceptor} as a connection. */
    static LinkAcceptor upgrading(ConnectionAcceptor acceptor) {
        return link -> UpgradedLink.upgrade(
                link, link.relayLimit().map(InternalConnection::quotaOf).orElse(null), acceptor);
    }

    Listening listenForLinks(Multiaddr address, LinkAcceptor acceptor) {
        return protocolTransport(address)
                .map(transport -> transport.listen(address, acceptor))
                .orElseGet(
                        () -> world.listen(address, delay == null ? acceptor : DelayedLink.accepting(acceptor, delay)));
    }

    Dialing dialLink(Multiaddr address, DialMode mode, LinkAcceptor connected, Dialing.Failure failure) {
        // A dial-back tests the address itself, so it never passes through a relay.
        boolean direct = mode == DialMode.Kind.ANONYMOUS && address.has(MultiaddrProtocol.P2P_CIRCUIT);
        Optional<Transport> other =
                direct || mode == DialMode.Kind.ACCEPT_HOLE_PUNCH ? Optional.empty() : protocolTransport(address);
        if (other.isEmpty()) {
            markContacted(address, mode);
            // The world's transports take an address without a peer id. Others, such as circuit relay, need the id.
            return world.dial(
                    address.withoutPeerId().orElse(address),
                    mode,
                    delay == null ? connected : DelayedLink.dialing(connected, delay),
                    failure);
        }
        // The failure callback must never run inside this call, whatever the transport does.
        Dialing.Failure later = (code, reason) -> hostLoop().execute(() -> failure.failed(code, reason));
        try {
            return other.get().dial(address, connected, later);
        } catch (RuntimeException e) {
            failed.accept("a transport's dial", e);
            later.failed("transport-failed", "the transport for " + address + " threw an exception: " + e.getMessage());
            return () -> {};
        }
    }

    // ---- what the NAT has seen

    private void markContacted(Multiaddr address, DialMode mode) {
        if (mode instanceof DialMode.Kind && mode != DialMode.Kind.FROM_ANY_PORT && mode != DialMode.Kind.ANONYMOUS) {
            markContacted(address);
        }
    }

    private void markContacted(Multiaddr location) {
        location.endpoint()
                .map(Endpoint::ip)
                .filter(ip -> !ip.isLoopback() && !ip.isPrivate())
                .ifPresent(ip -> contacted.put(ip, true));
    }

    /**
     * Marks the addresses in a restored peer store as contacted. NAT mappings survive a restart of the host for as long
     * as those peers send traffic.
     */
    void markRestoredContacted(PeerBook restored) {
        long nowNs = hostLoop().nowNs();
        restored.peers().forEach(peer -> restored.addresses(peer, nowNs).forEach(this::markContacted));
    }

    /** Returns whether an address-restricted NAT might admit this IP address because it was contacted before. */
    boolean hasContacted(IpAddress ip) {
        return contacted.get(ip) != null;
    }

    private static List<Multiaddr> withoutPeerIds(List<Multiaddr> addresses) {
        return addresses.stream()
                .flatMap(address -> address.withoutPeerId().stream())
                .toList();
    }

    /** Selects the mode for later dials to these addresses. */
    void chooseMode(DialMode mode, List<Multiaddr> to) {
        withoutPeerIds(to).forEach(location -> modes.put(location, mode));
    }

    void forgetModes(List<Multiaddr> to) {
        withoutPeerIds(to).forEach(modes::remove);
    }

    /** Returns the mode that was chosen for an address without a peer id. */
    Optional<DialMode> chosenMode(Multiaddr location) {
        return Optional.ofNullable(modes.get(location));
    }

    /** Returns whether a hole punch with this remote address is in progress. An inbound connection from it then counts as this host's dial. */
    boolean isHolePunching(Multiaddr remote) {
        if (modes.isEmpty()) {
            return false;
        }
        Optional<IpAddress> ip = remote.endpoint().map(Endpoint::ip);
        return ip.isPresent()
                && modes.entrySet().stream()
                        .anyMatch(one -> one.getValue() == DialMode.Kind.FROM_LISTEN_PORT
                                && one.getKey().endpoint().map(Endpoint::ip).equals(ip));
    }

    // ---- names

    /** Resolves like {@link LinkDriver#resolve}, except for the names that the proxy resolves. */
    Resolving resolve(Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        return proxied.dials(address) ? leaveToProxy(address, answer) : world.resolve(address, early, answer);
    }

    /** Resolves a name to itself. */
    private Resolving leaveToProxy(Multiaddr name, Consumer<? super DnsaddrOutput.Done> answer) {
        AtomicBoolean cancelled = new AtomicBoolean();
        hostLoop().execute(() -> {
            if (!cancelled.get()) {
                answer.accept(new DnsaddrOutput.Done(List.of(name), List.of()));
            }
        });
        return () -> cancelled.set(true);
    }
}
