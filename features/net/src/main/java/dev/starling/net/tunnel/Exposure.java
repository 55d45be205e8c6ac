package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A local server that other peers can use under a name, from {@link Tunnels#expose}. This class is thread-safe. */
public final class Exposure implements AutoCloseable {
    private final String name;
    private final TunnelAddress target;
    private final AccessServer access;
    private final Consumer<TunnelEvent> events;
    private final ProtocolHost host;
    private final Splices splices;
    private final Map<SocketAddress, PeerId> callers = new ConcurrentHashMap<>();
    /** The number of open connections of each remote peer, whose libp2p connection must not be trimmed. */
    private final Map<PeerId, Integer> inUse = new ConcurrentHashMap<>();

    private volatile Predicate<? super PeerId> allowed;
    private volatile @Nullable Subscription handler;

    Exposure(
            Peer peer,
            String name,
            TunnelAddress target,
            Predicate<? super PeerId> allowed,
            AccessServer access,
            Consumer<TunnelEvent> events) {
        this.name = name;
        this.target = target;
        this.allowed = allowed;
        this.access = access;
        this.events = events;
        host = ProtocolHost.of(peer);
        splices = new Splices(peer, events, this::close);
    }

    void start(Peer peer) {
        try {
            access.add(name, this);
            handler = peer.handle(Tunnels.protocol(name), this::serve);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns whether a caller has permission, and reports it if not. */
    boolean admits(PeerId caller) {
        boolean admitted = allowed.test(caller);
        if (!admitted) {
            reportRefusal(caller, "it is not among the allowed peers");
        }
        return admitted;
    }

    void reportRefusal(PeerId caller, String reason) {
        events.accept(new TunnelEvent(TunnelEvent.Kind.REFUSED, name, caller, reason));
    }

    private void serve(Stream stream) {
        PeerId caller = access.callerOf(stream);
        if (!admits(caller)) {
            stream.reset();
            return;
        }
        PeerId remote = stream.connection().remote();
        count(remote, 1);
        try (SocketChannel socket = LocalSockets.connect(target)) {
            LocalSockets.prepare(socket);
            splice(caller, socket, stream);
        } catch (IOException e) {
            stream.reset();
            events.accept(new TunnelEvent(
                    TunnelEvent.Kind.FAILED,
                    name,
                    caller,
                    "cannot connect to the target " + target + ": " + e.getMessage() + "; check that its server runs"));
        } finally {
            count(remote, -1);
        }
    }

    private void splice(PeerId caller, SocketChannel socket, Stream stream) throws IOException {
        SocketAddress local = socket.getLocalAddress();
        if (local instanceof InetSocketAddress) {
            callers.put(local, caller);
        }
        try {
            splices.run(
                    new Splice(name, caller, socket, stream),
                    new TunnelEvent(TunnelEvent.Kind.OPENED, name, caller, ""),
                    splice -> allowed.test(splice.peer()));
        } finally {
            callers.remove(local, caller);
        }
    }

    private void count(PeerId remote, int change) {
        inUse.compute(remote, (same, before) -> {
            int now = (before == null ? 0 : before) + change;
            if (before == null || now == 0) {
                host.protect(remote, Tunnels.protocol(name), now > 0);
            }
            return now == 0 ? null : now;
        });
    }

    /** Replaces the rule for access, and resets the open connections of peers that it no longer allows. Does not block. */
    public void allow(Predicate<? super PeerId> rule) {
        Objects.requireNonNull(rule, "rule");
        allowed = rule;
        splices.abortIf(splice -> !rule.test(splice.peer()), "the peer is no longer allowed");
    }

    /**
     * Returns the peer behind a TCP connection that the target has accepted from this machine, or empty if it is not an
     * open connection of this tunnel. The result is available once the target has received the connection's first byte.
     *
     * @param client the remote address of the accepted socket
     */
    public Optional<PeerId> callerAt(SocketAddress client) {
        return Optional.ofNullable(callers.get(client));
    }

    /** Returns the number of open connections. */
    public int connections() {
        return splices.size();
    }

    /** Withdraws the service and resets its open connections, without blocking. Closing the peer does the same. */
    @Override
    public void close() {
        access.remove(name, this);
        Subscription registered = handler;
        if (splices.close() && registered != null) {
            registered.close();
        }
    }
}
