package dev.starling.internal.sockets.tcp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.http.HttpUrl;
import dev.starling.internal.http.ProxySettings;
import dev.starling.internal.http.TcpConnector;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** A tunnel for plain TCP through the user's proxy. It is opened on a blocking socket, which then moves to an event loop. */
record ProxyTunnel(ProxySettings proxies, HttpUrl destination) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Returns the tunnel to a host, or empty if the host is local or no proxy applies. Plain TCP has no variable of its own. The proxy
     * for HTTPS is preferred, because it must support CONNECT.
     */
    static Optional<ProxyTunnel> to(String host, int port, ProxySettings proxies) {
        String name = host.toLowerCase(Locale.ROOT);
        // An untrusted peer may have chosen the name, and it will be written into a request.
        if (!name.matches("[a-z0-9._:-]{1,254}") || isLocal(name)) {
            return Optional.empty();
        }
        return List.of("https", "http").stream()
                .map(scheme -> new ProxyTunnel(proxies, new HttpUrl(scheme, "", name, port, "/")))
                .filter(ProxyTunnel::hasProxy)
                .findFirst();
    }

    private static boolean isLocal(String host) {
        try {
            IpAddress ip = IpAddress.parse(host);
            return ip.isLoopback() || ip.isWildcard() || ip.isPrivate();
        } catch (IllegalArgumentException name) {
            return host.matches("((.*\\.)?localhost|.*\\.local)\\.?");
        }
    }

    private boolean hasProxy() {
        try {
            return proxies.proxyFor(destination).isPresent();
        } catch (IOException invalidVariable) {
            // The connector reports it. A direct connection would go against the user's setting.
            return true;
        }
    }

    private Multiaddr address() {
        try {
            return Multiaddr.of(new Endpoint(IpAddress.parse(destination.host()), destination.port()), "tcp");
        } catch (IllegalArgumentException name) {
            return Multiaddr.parse("/dns/" + destination.host() + "/tcp/" + destination.port());
        }
    }

    /** Connects on a thread of its own, and completes the dial. */
    void open(Predicate<IpAddress> allowed, TcpDialAttempt dialing) {
        TcpConnector connector = new TcpConnector(proxies, allowed, Optional.empty(), TIMEOUT);
        Thread.ofVirtual().name("proxy tunnel").start(() -> {
            try {
                dialing.adopt(connector.connect(destination), address());
            } catch (IOException e) {
                dialing.failed(LinkFault.REFUSED, LinkFault.text(e));
            } catch (PeerException filtered) {
                dialing.failed(LinkFault.BAD_ADDRESS, "the name resolves to an address that is not allowed");
            }
        });
    }
}
