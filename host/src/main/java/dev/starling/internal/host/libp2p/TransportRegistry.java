package dev.starling.internal.host.libp2p;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.LruCache;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.Transport;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Routes each address to its transport. The transports that protocols provide take precedence over those of the world.
 */
final class TransportRegistry implements LinkDriver {
    /** The choice of the local port for a dial. */
    sealed interface SourcePort {
        SourcePort LISTENING = new ListenPort();
        SourcePort ANY = new Any();

        /** A listening port. */
        record ListenPort() implements SourcePort {}

        /** Any port that is not listening. */
        record Any() implements SourcePort {}

        /** One specific port. */
        record Port(int number) implements SourcePort {}
    }

    private static final int CONTACTED_MAX = 4096;

    private final LinkDriver world;
    private final List<Transport> others = new CopyOnWriteArrayList<>();

    private final BiConsumer<String, RuntimeException> failed;
    private final Map<Multiaddr, SourcePort> ports = new ConcurrentHashMap<>();

    /** The public IP addresses to which a listening port may have sent packets. */
    private final LruCache<IpAddress, Boolean> contacted = new LruCache<>(CONTACTED_MAX);

    private volatile Supplier<List<Multiaddr>> seeds = List::of;
    private final ProxiedSeeds proxied;

    /** @param failed receives the exceptions that the protocols' transports throw */
    TransportRegistry(LinkDriver world, BiConsumer<String, RuntimeException> failed) {
        this.world = world;
        this.failed = failed;
        proxied = new ProxiedSeeds(world, () -> seeds.get());
        others.add(proxied);
    }

    /** Sets the source of the bootstrap addresses, which are dialed through the user's proxy. */
    void setSeeds(Supplier<List<Multiaddr>> addresses) {
        seeds = addresses;
    }

    @Override
    public ListenIp listenIp() {
        return world.listenIp();
    }

    @Override
    public HeapBudgets budgets() {
        return world.budgets();
    }

    @Override
    public boolean hasIpv6() {
        return world.hasIpv6();
    }

    @Override
    public void inform(String message) {
        world.inform(message);
    }

    void add(List<Transport> transports) {
        others.addAll(transports);
    }

    void remove(List<Transport> transports) {
        others.removeAll(transports);
    }

    /**
     * Returns the transport for an address. The fallback is the world, whose error message lists the supported
     * addresses.
     */
    private Transport transportFor(Multiaddr address) {
        return protocolTransport(address).orElse(world);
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

    @Override
    public LinkLoop hostLoop() {
        return world.hostLoop();
    }

    @Override
    public boolean dials(Multiaddr address) {
        return transportFor(address).dials(address);
    }

    @Override
    public void prepare(Multiaddr address) {
        transportFor(address).prepare(address);
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return transportFor(address).listen(address, acceptor);
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, true, connected, failure);
    }

    @Override
    public Dialing dialUntrusted(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return dial(address, false, connected, failure);
    }

    Dialing dial(Multiaddr address, boolean trusted, LinkAcceptor connected, Dialing.Failure failure) {
        Optional<Transport> other = protocolTransport(address);
        if (other.isPresent()) {
            // The failure callback must never run inside this call, whatever the transport does.
            Dialing.Failure later = (code, reason) -> hostLoop().execute(() -> failure.failed(code, reason));
            try {
                return trusted
                        ? other.get().dial(address, connected, later)
                        : other.get().dialUntrusted(address, connected, later);
            } catch (RuntimeException e) {
                failed.accept("a transport's dial", e);
                later.failed(
                        "transport-failed", "the transport for " + address + " threw an exception: " + e.getMessage());
                return () -> {};
            }
        }
        // The world's transports take an address without a peer id. Others, such as circuit relay, need the id.
        Multiaddr location = address.withoutPeerId().orElse(address);
        SourcePort from = ports.get(location);
        if (from == null || from instanceof SourcePort.ListenPort) {
            markContacted(location);
        }
        if (from == null) {
            return world.dial(location, connected, failure);
        }
        return switch (from) {
            case SourcePort.ListenPort() -> world.dialFromListenPort(location, connected, failure);
            case SourcePort.Any() -> world.dialFromAnyPort(location, connected, failure);
            case SourcePort.Port(int number) -> world.dialFromPort(number, location, connected, failure);
        };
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

    /** Selects the local port for later dials to these addresses. */
    void dialFrom(SourcePort port, List<Multiaddr> to) {
        withoutPeerIds(to).forEach(location -> ports.put(location, port));
    }

    /** Removes the port selection for these addresses. */
    void forgetPorts(List<Multiaddr> to) {
        withoutPeerIds(to).forEach(ports::remove);
    }

    /**
     * Returns whether a hole punch with this remote address is in progress. An inbound link from it then counts as this
     * host's own dial.
     */
    boolean isHolePunching(Multiaddr remote) {
        return !ports.isEmpty()
                && remote.endpoint()
                        .map(Endpoint::ip)
                        .filter(ip -> ports.entrySet().stream()
                                .anyMatch(one -> one.getValue() instanceof SourcePort.ListenPort
                                        && one.getKey()
                                                .endpoint()
                                                .map(Endpoint::ip)
                                                .equals(Optional.of(ip))))
                        .isPresent();
    }

    @Override
    public Dialing dialFromListenPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        markContacted(address);
        return world.dialFromListenPort(address.withoutPeerId().orElse(address), connected, failure);
    }

    @Override
    public Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialFromPort(port, address.withoutPeerId().orElse(address), connected, failure);
    }

    @Override
    public Dialing acceptHolePunch(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        markContacted(address);
        return world.acceptHolePunch(address.withoutPeerId().orElse(address), connected, failure);
    }

    /** Only the world's transports have a choice of ports. */
    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return protocolTransport(address).isPresent()
                ? dial(address, connected, failure)
                : world.dialFromAnyPort(address, connected, failure);
    }

    @Override
    public Dialing dialAnonymously(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        // A dial-back tests the address itself, so it never passes through a relay.
        Transport transport = address.has(MultiaddrProtocol.P2P_CIRCUIT) ? world : transportFor(address);
        return transport.dialAnonymously(address, connected, failure);
    }

    @Override
    public boolean hasProxyFor(String host, int port) {
        return world.hasProxyFor(host, port);
    }

    @Override
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialThroughProxy(host, port, allowed, connected, failure);
    }

    @Override
    public Dialing dialFromAddress(
            IpAddress localIp, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialFromAddress(localIp, address.withoutPeerId().orElse(address), connected, failure);
    }

    @Override
    public byte[] fetch(WebQuestion request, Duration timeout) {
        return world.fetch(request, timeout);
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return world.openWebSocket(server, handler);
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        return world.resolveTxt(name, response);
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return proxied.dials(address) ? leaveToProxy(address, answer) : world.resolve(address, answer);
    }

    @Override
    public Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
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

    @Override
    public LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events) {
        return world.discover(self, events);
    }

    @Override
    public SortedMap<String, Long> counters() {
        return world.counters();
    }

    @Override
    public void close() {
        world.close();
    }
}
