package dev.starling.peer.streams;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identify.IdentifyMessage;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.link.Transport;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a host speaks: who serves the streams of each protocol, and who wants to know of peers. From any thread unless it says otherwise. */
final class HostProtocols {
    private final Map<String, Service> services = new ConcurrentHashMap<>();
    /** Those that have begun. */
    private final List<HostProtocol> begun = new CopyOnWriteArrayList<>();
    /** Those that are about to. */
    private final List<HostProtocol> coming = new CopyOnWriteArrayList<>();
    /** Peers with a connection; on the home loop. */
    private final Set<PeerId> present = new LinkedHashSet<>();

    private final Transports transports;
    private final Consumer<Runnable> home;
    private final BiConsumer<String, RuntimeException> failed;

    /**
     * @param transports takes those that protocols bring
     * @param home runs a task on the home loop
     * @param failed told of what protocols throw
     */
    HostProtocols(Transports transports, Consumer<Runnable> home, BiConsumer<String, RuntimeException> failed) {
        this.transports = transports;
        this.home = home;
        this.failed = failed;
    }

    @Nullable
    Service service(String id) {
        return services.get(id);
    }

    boolean serves(String id) {
        return services.containsKey(id);
    }

    /** What others are told of, sorted. */
    List<String> ids() {
        return services.keySet().stream().sorted().toList();
    }

    /** @throws PeerException where the id is none, or served already */
    void serve(String id, Service service) {
        if (id.isEmpty() || id.length() > IdentifyMessage.TEXT_BYTES_MAX || id.contains("\n")) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "a protocol id has 1 to " + IdentifyMessage.TEXT_BYTES_MAX
                            + " characters on one line, such as /echo/1.0.0: " + id);
        }
        if (services.putIfAbsent(id, service) != null) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    id + " is handled already; close the subscription of the handler before");
        }
    }

    /** In place of what served it before. */
    void replace(String id, Service service) {
        services.put(id, service);
    }

    /** Whether this service was there. */
    boolean remove(String id, Service service) {
        return services.remove(id, service);
    }

    /** Adds a protocol with all that it serves, or nothing of it; returns what takes it away again. */
    Runnable add(HostProtocol protocol, ProtocolHost host) {
        Map<String, Service> served = new LinkedHashMap<>();
        List<Transport> ways;
        try {
            for (Map.Entry<String, StreamService> one : protocol.serves().entrySet()) {
                Service service = new Service.Layered(one.getValue(), () -> begun.contains(protocol));
                serve(one.getKey(), service);
                served.put(one.getKey(), service);
            }
            ways = List.copyOf(protocol.transports(host));
        } catch (RuntimeException e) {
            served.forEach(services::remove);
            throw e;
        }
        transports.add(ways);
        coming.add(protocol);
        home.accept(() -> {
            guarded(protocol, () -> protocol.begin(host));
            begun.add(protocol);
            coming.remove(protocol);
            List.copyOf(present).forEach(peer -> guarded(protocol, () -> protocol.connected(peer)));
        });
        return () -> {
            served.forEach(services::remove);
            transports.remove(ways);
            home.accept(() -> {
                if (begun.remove(protocol)) {
                    guarded(protocol, protocol::end);
                }
            });
        };
    }

    <T extends HostProtocol> Optional<T> joined(Class<T> kind) {
        // The home loop adds to the begun before it takes from the coming: looked at in this order, none is missed
        // between the two.
        Optional<T> notBegun = first(coming, kind);
        return first(begun, kind).or(() -> notBegun);
    }

    private static <T> Optional<T> first(Collection<HostProtocol> all, Class<T> kind) {
        return all.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    /** On the home loop. */
    void presence(PeerId peer, boolean connected) {
        if (connected) {
            present.add(peer);
            each(protocol -> protocol.connected(peer));
        } else {
            present.remove(peer);
            each(protocol -> protocol.disconnected(peer));
        }
    }

    /** On the home loop. What comes from a connection's loop may come late: of whom has gone, nobody hears any more. */
    void identified(HostedConnection connection, Identified said) {
        if (present.contains(connection.remote())) {
            each(protocol -> protocol.identified(connection, said));
        }
    }

    /** On the home loop. */
    void search(PeerSearch search) {
        each(protocol -> protocol.search(search));
    }

    /** On the home loop. */
    List<String> whyUnreached(Optional<PeerId> peer, List<Multiaddr> addresses) {
        List<String> said = new ArrayList<>();
        each(protocol -> protocol.whyUnreached(peer, addresses).ifPresent(said::add));
        return said;
    }

    /** Whether any protocol makes this host reachable. On the home loop. */
    boolean makeReachable() {
        List<Boolean> answers = new ArrayList<>();
        each(protocol -> answers.add(protocol.makesReachable()));
        return answers.contains(true);
    }

    /** On the connection's loop. */
    void opened(HostedConnection connection) {
        each(protocol -> protocol.opened(connection));
    }

    /** On the home loop. */
    void hostChanged() {
        each(HostProtocol::hostChanged);
    }

    /** What the protocols still say to others than peers. From any thread. */
    List<Pending<Boolean>> leave() {
        List<Pending<Boolean>> last = new ArrayList<>();
        for (HostProtocol protocol : begun) {
            guarded(protocol, () -> protocol.leave().ifPresent(last::add));
        }
        return last;
    }

    /** On the home loop. */
    void end() {
        each(HostProtocol::end);
        begun.clear();
    }

    private void each(Consumer<HostProtocol> action) {
        for (HostProtocol protocol : begun) {
            guarded(protocol, () -> action.accept(protocol));
        }
    }

    /** What a protocol throws is its own affair. */
    private void guarded(HostProtocol protocol, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            failed.accept("the protocol " + protocol.getClass().getName(), e);
        }
    }
}
