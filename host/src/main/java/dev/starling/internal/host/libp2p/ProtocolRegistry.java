package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry of a host's protocols. It maps protocol ids to stream handlers and dispatches notifications to each
 * {@link HostProtocol}. Methods may be called from any thread unless they state otherwise.
 */
final class ProtocolRegistry {
    private record Audience(Predicate<PeerId> allowed, Consumer<PeerId> refused) {}

    private final Map<String, InboundStreamHandler> services = new ConcurrentHashMap<>();
    /** The rules for hidden protocol ids, by their prefix. */
    private final Map<String, BiPredicate<String, PeerId>> hidden = new ConcurrentHashMap<>();
    /** The audience of each protocol id that only some peers see. */
    private final Map<String, Audience> restricted = new ConcurrentHashMap<>();
    /** The protocols whose {@code begin} has been called. */
    private final List<HostProtocol> started = new CopyOnWriteArrayList<>();
    /** The protocols that were added and are waiting for {@code begin}. */
    private final List<HostProtocol> starting = new CopyOnWriteArrayList<>();
    /** The protocols that have ended with the host. Late tasks still find them, and so do not add a second instance. */
    private final List<HostProtocol> ended = new CopyOnWriteArrayList<>();
    /** The connected peers. Accessed on the host's event loop. */
    private final Set<PeerId> connectedPeers = new LinkedHashSet<>();

    private final TransportRegistry transports;
    private final Consumer<Runnable> home;
    private final BiConsumer<String, RuntimeException> failed;

    /**
     * @param transports receives the transports that protocols provide
     * @param home runs a task on the host's event loop
     * @param failed receives the exceptions that protocols throw
     */
    ProtocolRegistry(
            TransportRegistry transports, Consumer<Runnable> home, BiConsumer<String, RuntimeException> failed) {
        this.transports = transports;
        this.home = home;
        this.failed = failed;
    }

    @Nullable
    InboundStreamHandler service(String id) {
        return services.get(id);
    }

    boolean serves(String id) {
        return services.containsKey(id);
    }

    void hide(String prefix, BiPredicate<String, PeerId> visible) {
        hidden.put(prefix, visible);
    }

    Runnable restrict(String id, Predicate<PeerId> allowed, Consumer<PeerId> refused) {
        Audience audience = new Audience(allowed, refused);
        restricted.putIfAbsent(id, audience);
        return () -> restricted.remove(id, audience);
    }

    /** Returns a setup that negotiates a hidden protocol only if the connection's peer may see it. */
    ConnectionSetup restrict(ConnectionSetup setup, Supplier<PeerId> remote) {
        Predicate<String> supported = setup.supported().and(id -> isVisible(id, remote));
        return new ConnectionSetup(setup.dialer(), setup.security(), supported, setup.yamux(), setup.upgradeNs());
    }

    private boolean isVisible(String id, Supplier<PeerId> remote) {
        try {
            for (Map.Entry<String, BiPredicate<String, PeerId>> rule : hidden.entrySet()) {
                if (id.startsWith(rule.getKey()) && !rule.getValue().test(id, remote.get())) {
                    return false;
                }
            }
            Audience audience = restricted.get(id);
            if (audience != null && !audience.allowed().test(remote.get())) {
                audience.refused().accept(remote.get());
                return false;
            }
            return true;
        } catch (RuntimeException e) {
            failed.accept("the access rule of " + id, e);
            return false;
        }
    }

    private boolean isHidden(String id) {
        return hidden.keySet().stream().anyMatch(id::startsWith);
    }

    /** Returns the sorted restricted ids that a peer may see, in addition to {@link #ids}. */
    List<String> restrictedIds(PeerId remote) {
        List<String> visible = new ArrayList<>();
        restricted.forEach((id, audience) -> {
            try {
                if (serves(id) && !isHidden(id) && audience.allowed().test(remote)) {
                    visible.add(id);
                }
            } catch (RuntimeException e) {
                failed.accept("the access rule of " + id, e);
            }
        });
        visible.sort(null);
        return visible;
    }

    /** Returns the sorted protocol ids to advertise to every peer. */
    List<String> ids() {
        return services.keySet().stream()
                .filter(id -> !isHidden(id) && !restricted.containsKey(id))
                .sorted()
                .toList();
    }

    /**
     * Registers a handler.
     *
     * @throws PeerException if the id is invalid or already has a handler
     */
    void serve(String id, InboundStreamHandler service) {
        if (id.isEmpty() || id.length() > IdentifyMessage.TEXT_BYTES_MAX || id.contains("\n")) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "a protocol id must have 1 to " + IdentifyMessage.TEXT_BYTES_MAX
                            + " characters on one line, such as /echo/1.0.0, not \"" + id + "\"");
        }
        if (services.putIfAbsent(id, service) != null) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    id + " is already handled; close the subscription of its handler first");
        }
    }

    /** Registers a handler, replacing any earlier one. */
    void replace(String id, InboundStreamHandler service) {
        services.put(id, service);
    }

    /** Removes a handler and returns whether it was registered. */
    boolean remove(String id, InboundStreamHandler service) {
        return services.remove(id, service);
    }

    /** Adds a protocol with all its handlers, or with none of them on failure. Returns a task that removes it. */
    Runnable add(HostProtocol protocol, ProtocolHost host) {
        Map<String, InboundStreamHandler> served = new LinkedHashMap<>();
        List<Transport> addedTransports;
        try {
            for (Map.Entry<String, StreamService> one : protocol.serves().entrySet()) {
                InboundStreamHandler service =
                        new InboundStreamHandler.NonBlocking(one.getValue()::serve, () -> started.contains(protocol));
                serve(one.getKey(), service);
                served.put(one.getKey(), service);
            }
            addedTransports = List.copyOf(protocol.transports(host));
        } catch (RuntimeException e) {
            served.forEach(services::remove);
            throw e;
        }
        transports.add(addedTransports);
        starting.add(protocol);
        home.accept(() -> {
            guarded(protocol, () -> protocol.begin(host));
            started.add(protocol);
            starting.remove(protocol);
            List.copyOf(connectedPeers).forEach(peer -> guarded(protocol, () -> protocol.connected(peer)));
        });
        return () -> {
            served.forEach(services::remove);
            transports.remove(addedTransports);
            home.accept(() -> {
                if (started.remove(protocol)) {
                    guarded(protocol, protocol::end);
                }
            });
        };
    }

    <T extends HostProtocol> Optional<T> joined(Class<T> kind) {
        // The event loop adds a protocol to the started list before it removes it from the waiting list, so reading in
        // this order cannot miss it.
        Optional<T> notBegun = first(starting, kind);
        return first(started, kind).or(() -> notBegun).or(() -> first(ended, kind));
    }

    private static <T> Optional<T> first(Collection<HostProtocol> all, Class<T> kind) {
        for (HostProtocol protocol : all) {
            if (kind.isInstance(protocol)) {
                return Optional.of(kind.cast(protocol));
            }
        }
        return Optional.empty();
    }

    /** Runs on the host's event loop. */
    void presence(PeerId peer, boolean connected) {
        if (connected) {
            connectedPeers.add(peer);
            each(protocol -> protocol.connected(peer));
        } else {
            connectedPeers.remove(peer);
            each(protocol -> protocol.disconnected(peer));
        }
    }

    /**
     * Runs on the host's event loop. An event from a connection's loop can arrive late, and is dropped if the peer has
     * disconnected.
     */
    void identified(HostedConnection connection, Identified identified) {
        if (connectedPeers.contains(connection.remote())) {
            each(protocol -> protocol.identified(connection, identified));
        }
    }

    /** Runs on the host's event loop. */
    void partialDisconnect(HostedConnection closed) {
        each(protocol -> protocol.onPartialDisconnect(closed));
    }

    /** Runs on the host's event loop. */
    void search(PeerSearch search) {
        each(protocol -> protocol.search(search));
    }

    /** Collects the protocols' diagnostics for a failed dial. Runs on the host's event loop. */
    List<String> whyUnreached(Optional<PeerId> peer, List<Multiaddr> addresses) {
        List<String> diagnostics = new ArrayList<>();
        each(protocol -> protocol.explainDialFailure(peer, addresses).ifPresent(diagnostics::add));
        return diagnostics;
    }

    /** Returns whether any protocol makes this host reachable. Runs on the host's event loop. */
    boolean makeReachable() {
        List<Boolean> answers = new ArrayList<>();
        each(protocol -> answers.add(protocol.makesReachable()));
        return answers.contains(true);
    }

    /** Runs on the connection's event loop. */
    void opened(HostedConnection connection) {
        each(protocol -> protocol.opened(connection));
    }

    /** Runs on the host's event loop. */
    void hostChanged() {
        each(HostProtocol::hostChanged);
    }

    /** Starts the protocols' cleanup and returns the results to wait for. May be called from any thread. */
    List<Pending<Boolean>> leave() {
        List<Pending<Boolean>> last = new ArrayList<>();
        for (HostProtocol protocol : started) {
            guarded(protocol, () -> protocol.leave().ifPresent(last::add));
        }
        return last;
    }

    /** Runs on the host's event loop. */
    void end() {
        each(HostProtocol::end);
        ended.addAll(started);
        started.clear();
    }

    private void each(Consumer<HostProtocol> action) {
        for (HostProtocol protocol : started) {
            guarded(protocol, () -> action.accept(protocol));
        }
    }

    /** Runs a protocol's callback and isolates its exceptions. */
    private void guarded(HostProtocol protocol, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            failed.accept("the protocol " + protocol.getClass().getName(), e);
        }
    }
}
