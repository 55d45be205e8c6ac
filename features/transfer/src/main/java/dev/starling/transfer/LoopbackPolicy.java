package dev.starling.transfer;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Keeps the other side from directing this peer to loopback services. Addresses in the local network are allowed,
 * because two peers behind one NAT connect by them.
 *
 * @param loopbackAllowed whether loopback is allowed because the user named a mailbox server on this machine
 */
record LoopbackPolicy(boolean loopbackAllowed) {
    /** The other side's own address is unknown, so its addresses are checked as if a peer at one of these had supplied them. */
    private static final IpAddress LOCAL_NETWORK = IpAddress.parse("192.168.0.1");

    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    static LoopbackPolicy forServer(URI server) {
        return new LoopbackPolicy(isLoopback(Objects.requireNonNullElse(server.getHost(), "")));
    }

    /** Returns whether a host that the other side names must not be dialed. */
    boolean refuses(String host) {
        return !loopbackAllowed && isLoopback(host);
    }

    boolean refuses(Multiaddr address) {
        return !loopbackAllowed
                && address.endpoint().map(at -> isLoopback(at.ip())).orElse(false);
    }

    List<Multiaddr> allowed(List<Multiaddr> addresses) {
        return addresses.stream().filter(address -> !refuses(address)).toList();
    }

    /**
     * Connects to a peer at addresses that the other side has supplied. The host checks them after it has resolved DNS names.
     *
     * <p>The other side lists its addresses as soon as it starts, which may be before it knows its relay's peer id. If it has
     * listed no relay, it is therefore also looked up by its id, because both sides normally use the same relay.
     */
    Connection connect(ProtocolHost host, PeerId peer, List<Multiaddr> addresses, Duration timeout) {
        boolean alsoById = !addresses.isEmpty()
                && !host.bootstrap().isEmpty()
                && addresses.stream().noneMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
        Pending<Connection> result = host.pending();
        ProtocolHost.ConnectCallback answer = new ProtocolHost.ConnectCallback() {
            private int running = alsoById ? 2 : 1;

            @Override
            public void connected(HostConnection connection) {
                result.complete(connection);
            }

            @Override
            public void failed(PeerException why) {
                if (--running == 0) {
                    result.fail(why);
                }
            }
        };
        if (alsoById) {
            host.connect(peer, List.of(), timeout, answer);
        }
        host.connectUntrusted(peer, addresses, loopbackAllowed ? LOOPBACK : LOCAL_NETWORK, timeout, answer);
        // The host reports its own timeout with the reason of each attempt; the margin is for a busy loop.
        return result.await(timeout.plusSeconds(2))
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.TIMEOUT,
                        "no connection with " + peer + " in time; check that the other side is still running"));
    }

    private static boolean isLoopback(String host) {
        try {
            return isLoopback(IpAddress.parse(host.replace("[", "").replace("]", "")));
        } catch (IllegalArgumentException name) {
            return host.toLowerCase(Locale.ROOT).matches("(.*\\.)?localhost\\.?");
        }
    }

    private static boolean isLoopback(IpAddress ip) {
        return ip.unwrapIpv4().isLoopback() || ip.unwrapIpv4().isWildcard();
    }
}
