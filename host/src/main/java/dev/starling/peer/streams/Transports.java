package dev.starling.peer.streams;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.discovery.DnsaddrOutput;
import dev.starling.discovery.MdnsEvent;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.LocalDiscovery;
import dev.starling.peer.link.Resolving;
import dev.starling.peer.link.TextLink;
import dev.starling.peer.link.Transport;
import dev.starling.peer.proxy.ProxyDialer;
import dev.starling.peer.streams.known.Recent;
import dev.starling.peerstore.PeerBook;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** All ways in which a host connects: those of its protocols first, then its world's. */
final class Transports implements LinkDriver, ProxyDialer {
    /** From which port to dial. */
    sealed interface From {
        From LISTENING = new Listens();
        From ANY = new Any();

        /** One on which we listen. */
        record Listens() implements From {}

        /** One on which we do not. */
        record Any() implements From {}

        /** Just this one. */
        record Port(int number) implements From {}
    }

    private static final int APPROACHED_MAX = 4096;

    private final LinkDriver world;
    private final List<Transport> others = new CopyOnWriteArrayList<>();

    private final BiConsumer<String, RuntimeException> failed;
    private final Map<Multiaddr, From> ports = new ConcurrentHashMap<>();

    /** To whom something may have gone from a port on which we listen. */
    private final Recent<IpAddress, Boolean> approached = new Recent<>(APPROACHED_MAX);

    /** @param failed told of what transports of protocols throw */
    Transports(LinkDriver world, BiConsumer<String, RuntimeException> failed) {
        this.world = world;
        this.failed = failed;
    }

    void add(List<Transport> transports) {
        others.addAll(transports);
    }

    void remove(List<Transport> transports) {
        others.removeAll(transports);
    }

    /** Who takes such an address; the world where nobody does, as it says best what it takes instead. */
    private Transport taking(Multiaddr address) {
        return other(address).orElse(world);
    }

    private Optional<Transport> other(Multiaddr address) {
        for (Transport transport : others) {
            try {
                if (transport.dials(address)) {
                    return Optional.of(transport);
                }
            } catch (RuntimeException e) {
                failed.accept(
                        "a transport that was asked whether it takes "
                                + address.components().getFirst(),
                        e);
            }
        }
        return Optional.empty();
    }

    @Override
    public LinkLoop home() {
        return world.home();
    }

    @Override
    public boolean dials(Multiaddr address) {
        return taking(address).dials(address);
    }

    @Override
    public void prepare(Multiaddr address) {
        taking(address).prepare(address);
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return taking(address).listen(address, acceptor);
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        Optional<Transport> other = other(address);
        if (other.isPresent()) {
            // Never inside this call, whatever the transport does.
            Dialing.Failure later = (code, reason) -> home().execute(() -> failure.failed(code, reason));
            try {
                return other.get().dial(address, connected, later);
            } catch (RuntimeException e) {
                failed.accept("a transport that was to dial", e);
                later.failed("transport-failed", "the transport for " + address + " failed here: " + e.getMessage());
                return () -> {};
            }
        }
        // The world wants a place; whom others are to lead to may stand behind it, as with a relay.
        Multiaddr place = address.withoutPeerId().orElse(address);
        From from = ports.get(place);
        if (from == null || from instanceof From.Listens) {
            approach(place);
        }
        if (from == null) {
            return world.dial(place, connected, failure);
        }
        return switch (from) {
            case From.Listens() -> world.dialFromOwnPort(place, connected, failure);
            case From.Any() -> world.dialFromAnyPort(place, connected, failure);
            case From.Port(int number) -> world.dialFromPort(number, place, connected, failure);
        };
    }

    private void approach(Multiaddr place) {
        place.endpoint()
                .map(Endpoint::ip)
                .filter(ip -> !ip.isLoopback() && !ip.isPrivate())
                .ifPresent(ip -> approached.put(ip, true));
    }

    /** Routers do not know that a host has begun anew: they let in whom it has sent to before, for as long as those keep coming. */
    void approachedBefore(PeerBook restored) {
        long nowNs = home().nowNs();
        restored.peers().forEach(peer -> restored.addresses(peer, nowNs).forEach(this::approach));
    }

    /** Whether a router that lets in only those who were sent to may let this address in. */
    boolean hasApproached(IpAddress ip) {
        return approached.get(ip) != null;
    }

    private static List<Multiaddr> places(List<Multiaddr> addresses) {
        return addresses.stream()
                .flatMap(address -> address.withoutPeerId().stream())
                .toList();
    }

    /** From now on these are dialed from such a port. */
    void dialFrom(From port, List<Multiaddr> to) {
        places(to).forEach(place -> ports.put(place, port));
    }

    /** From now on they are dialed as all others. */
    void forgetPorts(List<Multiaddr> to) {
        places(to).forEach(ports::remove);
    }

    /** Whether somebody there dials us while we dial him: it is the same connection, whoever of us gets through. */
    boolean meets(Multiaddr remote) {
        return !ports.isEmpty()
                && remote.endpoint()
                        .map(Endpoint::ip)
                        .filter(ip -> ports.entrySet().stream()
                                .anyMatch(one -> one.getValue() instanceof From.Listens
                                        && one.getKey()
                                                .endpoint()
                                                .map(Endpoint::ip)
                                                .equals(Optional.of(ip))))
                        .isPresent();
    }

    @Override
    public Dialing dialFromOwnPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        approach(address);
        return world.dialFromOwnPort(address.withoutPeerId().orElse(address), connected, failure);
    }

    @Override
    public Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialFromPort(port, address.withoutPeerId().orElse(address), connected, failure);
    }

    @Override
    public Dialing meet(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        approach(address);
        return world.meet(address.withoutPeerId().orElse(address), connected, failure);
    }

    /** Only the world has ports. */
    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialFromAnyPort(address, connected, failure);
    }

    @Override
    public Dialing dialUnnamed(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return world.dialUnnamed(address, connected, failure);
    }

    @Override
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return ProxyDialer.of(world).dialThroughProxy(host, port, allowed, connected, failure);
    }

    @Override
    public TextLink converse(URI server, TextLink.Handler handler) {
        return world.converse(server, handler);
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return world.resolve(address, answer);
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
