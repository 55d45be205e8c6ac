package dev.starling.net.tunnel;

import dev.starling.internal.host.serving.InFlight;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The open connections of one exposed or forwarded service. This class is thread-safe. */
final class Splices {
    private final ProtocolHost host;
    private final Consumer<TunnelEvent> events;
    /** In order of opening, so that a simulation resets them in the same order each time. */
    private final Set<TunnelConnection> open = Collections.synchronizedSet(new LinkedHashSet<>());

    private final Map<Peer, Subscription> connectionEvents = new ConcurrentHashMap<>();
    private final Subscription shutdown;
    private volatile boolean closed;

    /**
     * Creates an empty set.
     *
     * @param onPeerClose called when the peer is about to close, which would otherwise end open streams in order
     */
    Splices(Peer peer, Consumer<TunnelEvent> events, Runnable onPeerClose) {
        host = ProtocolHost.of(peer);
        this.events = events;
        watch(peer);
        shutdown = host.add(new HostProtocol() {
            @Override
            public Optional<Pending<Boolean>> leave() {
                onPeerClose.run();
                return Optional.empty();
            }

            @Override
            public void end() {
                onPeerClose.run();
            }
        });
    }

    /** Tells the open connections when a libp2p connection of this peer closes. */
    void watch(Peer peer) {
        connectionEvents.computeIfAbsent(
                peer,
                same -> peer.onConnection(event -> {
                    if (event instanceof ConnectionEvent.Closed ended) {
                        List.copyOf(open).forEach(splice -> splice.onConnectionClosed(ended.connection()));
                    }
                }));
    }

    /**
     * Runs a connection until it ends, and reports it.
     *
     * @param permitted checked once the connection is in the set, so that a concurrent revocation cannot miss it
     */
    @SuppressWarnings("try") // The work only has to be closed.
    void run(TunnelConnection splice, TunnelEvent opened, Predicate<TunnelConnection> permitted) {
        open.add(splice);
        TunnelEvent outcome;
        // The stream can finish before its last bytes have reached the local socket.
        try (InFlight.Work unused = InternalHost.of(host).inFlight().hold(Tunnels.protocol(opened.name()))) {
            if (closed || !permitted.test(splice)) {
                splice.abort("the tunnel was closed");
            }
            events.accept(opened);
            outcome = splice.run(host);
        } catch (RuntimeException e) {
            splice.abort("a callback failed");
            throw e;
        } finally {
            open.remove(splice);
        }
        events.accept(outcome);
    }

    int size() {
        return open.size();
    }

    void abortIf(Predicate<TunnelConnection> condition, String reason) {
        List.copyOf(open).stream().filter(condition).forEach(splice -> splice.abort(reason));
    }

    /** Resets all connections, and returns false if an earlier call has done so. */
    boolean close() {
        boolean first = !closed;
        closed = true;
        abortIf(any -> true, "the tunnel was closed");
        if (first) {
            connectionEvents.values().forEach(Subscription::close);
            shutdown.close();
        }
        return first;
    }
}
