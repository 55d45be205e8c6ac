package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.loop.LocalAddresses;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The event loops of one user of WebRTC on a peer, and the peer's local addresses. This class is thread-safe. */
public final class Sockets {
    /** The IPv6 wildcard. A socket that is bound to it also serves IPv4. */
    public static final IpAddress ANY_V6 = IpAddress.parse("::");

    private final ProtocolHost host;
    private final LocalAddresses localAddresses;
    private final List<SocketLoop> loops = new CopyOnWriteArrayList<>();
    private final Map<IpAddress, SocketLoop> shared = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Creates the set without starting anything. */
    public Sockets(ProtocolHost host) {
        this.host = host;
        localAddresses = new LocalAddresses(host);
    }

    /**
     * Starts a loop with one socket at a fixed address.
     *
     * @throws PeerException with {@code CANNOT_BIND} or {@code CLOSED}
     */
    public SocketLoop listen(Endpoint address) {
        return register(new SocketLoop(host, Optional.of(address)));
    }

    /**
     * Returns the loop on which each session opens its own socket at the given IP address.
     *
     * @throws PeerException with {@code CANNOT_BIND} or {@code CLOSED}
     */
    public SocketLoop shared(IpAddress ip) {
        SocketLoop existing = shared.get(ip);
        if (existing != null && !closed) {
            return existing;
        }
        SocketLoop started = register(
                new SocketLoop(host, ip.equals(IpAddress.ANY) ? Optional.empty() : Optional.of(new Endpoint(ip, 0))));
        existing = shared.putIfAbsent(ip, started);
        if (existing == null) {
            return started;
        }
        loops.remove(started);
        started.close();
        return existing;
    }

    private SocketLoop register(SocketLoop loop) {
        loops.add(loop);
        if (closed) {
            loop.close();
            throw new PeerException(PeerException.Code.CLOSED, "WebRTC has been closed on this peer");
        }
        return loop;
    }

    public LocalAddresses localAddresses() {
        return localAddresses;
    }

    /** Aborts all sessions and closes all sockets. */
    public void close() {
        closed = true;
        localAddresses.close();
        loops.forEach(SocketLoop::close);
    }
}
