package dev.starling.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The event loops of one user of WebRTC on a peer, and the peer's local addresses. This class is thread-safe. */
public final class Sockets {
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(5);
    /** The IPv6 wildcard. A socket that is bound to it also serves IPv4. */
    public static final IpAddress ANY_V6 = IpAddress.parse("::");

    private static final IpAddress LOOPBACK_V6 = IpAddress.parse("::1");
    private static final long LINK_LOCAL_PREFIX = 0xfe80 >>> 6;

    private final ProtocolHost host;
    private final List<SocketLoop> loops = new CopyOnWriteArrayList<>();
    private final Map<IpAddress, SocketLoop> shared = new ConcurrentHashMap<>();
    private final AtomicBoolean watching = new AtomicBoolean();
    private final Pending<Boolean> scanned;
    private volatile List<LocalNetwork> networks = List.of();
    private volatile DatagramDriver.@Nullable Watch watch;
    private volatile boolean closed;

    /** Creates the set without starting anything. */
    public Sockets(ProtocolHost host) {
        this.host = host;
        scanned = host.pending();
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

    /** Returns a result that completes once the local networks are known. */
    Pending<Boolean> scanned() {
        if (watching.compareAndSet(false, true)) {
            watch = host.datagrams().networks(current -> {
                networks = current;
                scanned.complete(true);
            });
        }
        return scanned;
    }

    /** Returns the local networks as of the last scan. */
    List<LocalNetwork> networks() {
        return networks;
    }

    /** Blocks until {@link #expand} knows the local networks. */
    public void awaitNetworks() {
        scanned().await(SCAN_TIMEOUT);
    }

    /** Returns the addresses at which a socket receives. For a wildcard, the loopback addresses come last. */
    public List<Endpoint> expand(Endpoint bound) {
        if (!bound.ip().isWildcard()) {
            return List.of(bound);
        }
        List<Endpoint> all = new ArrayList<>();
        for (LocalNetwork network : networks) {
            for (Subnet subnet : network.subnets()) {
                IpAddress ip = subnet.own();
                if (ip.v4() || (!bound.ip().v4() && ip.high() >>> 54 != LINK_LOCAL_PREFIX)) {
                    all.add(new Endpoint(ip, bound.port()));
                }
            }
        }
        all.add(new Endpoint(IpAddress.LOOPBACK, bound.port()));
        if (!bound.ip().v4()) {
            all.add(new Endpoint(LOOPBACK_V6, bound.port()));
        }
        return all;
    }

    /** Aborts all sessions and closes all sockets. */
    public void close() {
        closed = true;
        DatagramDriver.Watch current = watch;
        if (current != null) {
            current.close();
        }
        loops.forEach(SocketLoop::close);
    }
}
