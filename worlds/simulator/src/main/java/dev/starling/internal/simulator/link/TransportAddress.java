package dev.starling.internal.simulator.link;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A parsed TCP address: {@code /ip4|ip6/…/tcp/…} with or without {@code /ws}. */
public record TransportAddress(Endpoint endpoint, Kind kind) {
    /** The transport that carries the bytes. */
    public enum Kind {
        TCP,
        WEB_SOCKET
    }

    private static final int PORT = 2;
    private static final Multiaddr WS = Multiaddr.parse("/ws");

    /** Parses a multiaddr, and returns empty for other transports. */
    public static Optional<TransportAddress> of(Multiaddr address) {
        List<MultiaddrProtocol> all = address.withoutPeerId().map(Multiaddr::components).orElse(List.of()).stream()
                .map(Multiaddr.Component::protocol)
                .toList();
        if (all.size() < PORT) {
            return Optional.empty();
        }
        Kind kind = kindOf(all.get(1), all.subList(PORT, all.size()));
        return kind == null
                ? Optional.empty()
                : address.endpoint().map(endpoint -> new TransportAddress(endpoint, kind));
    }

    private static @Nullable Kind kindOf(MultiaddrProtocol port, List<MultiaddrProtocol> rest) {
        if (port != MultiaddrProtocol.TCP) {
            return null;
        }
        // Addresses that were resolved from a DNS name have that name in an /sni component before /ws.
        boolean webSocket = rest.equals(List.of(MultiaddrProtocol.WS))
                || rest.equals(List.of(MultiaddrProtocol.SNI, MultiaddrProtocol.WS));
        return webSocket ? Kind.WEB_SOCKET : rest.isEmpty() ? Kind.TCP : null;
    }

    public boolean webSocket() {
        return kind == Kind.WEB_SOCKET;
    }

    public Multiaddr multiaddr() {
        return switch (kind) {
            case TCP -> Multiaddr.of(endpoint, "tcp");
            case WEB_SOCKET -> Multiaddr.of(endpoint, "tcp").encapsulate(WS);
        };
    }
}
