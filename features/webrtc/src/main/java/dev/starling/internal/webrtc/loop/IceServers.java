package dev.starling.internal.webrtc.loop;

import dev.starling.config.TurnCredentials;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.names.RepeatedLookup;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The configured STUN and TURN servers. A server with a host name is used as soon as it is resolved. Thread-safe. */
public final class IceServers {
    /** A TURN server, which is left out while its credentials are empty. */
    public record Turn(Multiaddr address, Supplier<Optional<TurnCredentials>> credentials) {}

    private record Lookup(RepeatedLookup running, Pending<Boolean> answered) {}

    private final List<Multiaddr> stun;
    private final List<Turn> turn;
    private final boolean relayOnly;
    private final Predicate<Endpoint> permitted;
    private final Map<Multiaddr, Endpoint> resolved = new ConcurrentHashMap<>();
    private final List<Lookup> lookups = new CopyOnWriteArrayList<>();

    /** The last two parameters are those of {@link IceConfig}. */
    public IceServers(List<Multiaddr> stun, List<Turn> turn, boolean relayOnly, Predicate<Endpoint> permitted) {
        this.stun = List.copyOf(stun);
        this.turn = List.copyOf(turn);
        this.relayOnly = relayOnly;
        this.permitted = permitted;
    }

    /** Starts to resolve the names, to the IP family of the local address if possible. */
    public void start(ProtocolHost host, IpAddress local) {
        List<Multiaddr> all = new ArrayList<>(stun);
        turn.forEach(server -> all.add(server.address()));
        all.stream().filter(address -> address.endpoint().isEmpty()).distinct().forEach(name -> {
            Pending<Boolean> answered = host.pending();
            RepeatedLookup running = InternalHost.of(host).lookUp(name, found -> {
                found.stream()
                        .min(Comparator.comparing(at -> at.ip().v4() != local.v4()))
                        .ifPresent(at -> resolved.put(name, at));
                answered.complete(true);
            });
            lookups.add(new Lookup(running, answered));
        });
    }

    /** Blocks until the first lookup of each name has ended. */
    public void awaitLookups(Duration timeout) {
        lookups.forEach(lookup -> lookup.answered().await(timeout));
    }

    /** Returns the settings for a new connection. */
    public IceConfig config() {
        return new IceConfig(
                stun.stream().flatMap(address -> endpoint(address).stream()).toList(),
                turn.stream()
                        .flatMap(server -> endpoint(server.address())
                                .flatMap(at -> server.credentials()
                                        .get()
                                        .map(now -> new IceConfig.TurnServer(at, now.user(), now.password())))
                                .stream())
                        .toList(),
                relayOnly,
                permitted);
    }

    /**
     * Returns the local address for a new connection. Its remote candidates are not known yet, so the peer's listen address replaces a
     * wildcard only if it reaches all servers.
     */
    public IpAddress localIp(ProtocolHost host, IpAddress configured) {
        List<Endpoint> servers = Stream.concat(stun.stream(), turn.stream().map(Turn::address))
                .flatMap(address -> endpoint(address).stream())
                .toList();
        return configured.isWildcard()
                ? InternalHost.of(host).listenIp().towards(servers).orElse(configured)
                : configured;
    }

    private Optional<Endpoint> endpoint(Multiaddr address) {
        return address.endpoint().or(() -> Optional.ofNullable(resolved.get(address)));
    }

    /** Stops the lookups. */
    public void stop() {
        lookups.forEach(lookup -> lookup.running().cancel());
    }
}
