package dev.starling.net.tunnel;

import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * The socket addresses of a UDP target. A name is resolved on another thread, so that no datagram waits for the DNS. UDP has no handshake
 * that would show which address the server uses, so one is kept until it fails. This class is thread-safe.
 */
final class TargetAddresses {
    private static final long REFRESH_INTERVAL_NS = 10_000_000_000L;

    private final TunnelAddress target;
    private final ProtocolHost host;
    private List<SocketAddress> addresses = List.of();
    private int index;
    private boolean resolving;
    private long refreshNs = Long.MIN_VALUE;

    TargetAddresses(TunnelAddress target, ProtocolHost host) {
        this.target = target;
        this.host = host;
        if (target.isLiteral()) {
            refreshNs = Long.MAX_VALUE;
            addresses = resolve();
        } else {
            refreshIfDue();
        }
    }

    /** Returns the address for a new session. */
    synchronized SocketAddress current() throws IOException {
        refreshIfDue();
        if (addresses.isEmpty()) {
            throw new UnknownHostException("the name " + target.host() + " has not been resolved");
        }
        return addresses.get(index % addresses.size());
    }

    synchronized int count() {
        return addresses.size();
    }

    synchronized void failed(SocketAddress address) {
        if (addresses.contains(address)) {
            index = addresses.indexOf(address) + 1;
        }
    }

    private synchronized void refreshIfDue() {
        long nowNs = host.eventLoop().nowNs();
        if (!resolving && nowNs >= refreshNs) {
            resolving = true;
            refreshNs = nowNs + REFRESH_INTERVAL_NS;
            host.spawn("resolve " + target, () -> update(resolve()));
        }
    }

    private List<SocketAddress> resolve() {
        try {
            return target.resolve().stream().map(TargetAddresses::asDestination).toList();
        } catch (UnknownHostException e) {
            // The earlier addresses stay in use. Without any, the next session reports the problem.
            return List.of();
        }
    }

    /** A wildcard address means this machine, which responds from its loopback address. */
    private static SocketAddress asDestination(SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(inet.getAddress() instanceof Inet4Address ? "127.0.0.1" : "::1", inet.getPort())
                : address;
    }

    private synchronized void update(List<SocketAddress> resolved) {
        resolving = false;
        addresses = resolved.isEmpty() ? addresses : resolved;
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
