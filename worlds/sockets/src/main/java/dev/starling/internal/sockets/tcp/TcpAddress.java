package dev.starling.internal.sockets.tcp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multiaddr.Component;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.http.address.SocketAddresses;
import io.netty.channel.socket.SocketProtocolFamily;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A TCP or WebSocket address: {@code /ip4|ip6/…/tcp/…}, optionally prefixed with {@code /ip6zone/INTERFACE} and
 * followed by {@code /ws}, {@code /wss} or {@code /tls/ws}. A WebSocket address may have {@code /sni/NAME} before
 * {@code /ws} and {@code /http-path/…} after it.
 *
 * @param ip the IP address
 * @param zone the interface of a link-local address, or the empty string
 * @param port the port; a listener may use 0 for any
 * @param server the DNS name from which the address was resolved, or the empty string
 * @param path the HTTP path, starting with a slash
 */
record TcpAddress(IpAddress ip, String zone, int port, Kind kind, String server, String path) {
    /** The protocol on top of TCP. */
    enum Kind {
        PLAIN,
        WS,
        /** WebSocket over TLS. */
        WSS
    }

    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    /**
     * Parses a multiaddr.
     *
     * @throws IllegalArgumentException if it is of another kind; the message lists the supported forms
     */
    static TcpAddress of(Multiaddr address) {
        List<Component> all = new ArrayList<>(address.components());
        String zone = "";
        if (all.size() > 1 && all.getFirst().protocol() == MultiaddrProtocol.IP6ZONE) {
            zone = all.removeFirst().text();
        }
        IpAddress ip = ip(all.removeFirst()).orElseThrow(() -> unknown(address));
        int port = -1;
        if (!all.isEmpty() && all.getFirst().protocol() == MultiaddrProtocol.TCP) {
            byte[] value = all.removeFirst().value().toArray();
            port = (value[0] & 0xff) << 8 | (value[1] & 0xff);
        }
        Kind kind = kind(all).orElseThrow(() -> unknown(address));
        if (port < 0) {
            // The libp2p websockets specification ("Addressing") defaults to HTTP's ports.
            port = switch (kind) {
                case PLAIN -> throw unknown(address);
                case WS -> HTTP;
                case WSS -> HTTPS;
            };
        }
        String server = "";
        String path = "/";
        for (Component component : all) {
            server = component.protocol() == MultiaddrProtocol.SNI ? ascii(component.text()) : server;
            path = component.protocol() == MultiaddrProtocol.HTTP_PATH ? path(address, component) : path;
        }
        return new TcpAddress(ip, zone, port, kind, server, path);
    }

    /** Returns a name as TLS and HTTP carry it: in Punycode and without a trailing dot. */
    private static String ascii(String name) {
        return HostNames.parse(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
    }

    private static Optional<IpAddress> ip(Component first) {
        return first.protocol() == MultiaddrProtocol.IP4 || first.protocol() == MultiaddrProtocol.IP6
                ? Optional.of(IpAddress.of(first.value().toArray()))
                : Optional.empty();
    }

    /** Classifies the components after the port. Returns empty if they are not supported. */
    private static Optional<Kind> kind(List<Component> rest) {
        List<MultiaddrProtocol> kinds = new ArrayList<>();
        rest.forEach(component -> kinds.add(component.protocol()));
        if (kinds.isEmpty()) {
            return Optional.of(Kind.PLAIN);
        }
        if (kinds.size() > 1 && kinds.getLast() == MultiaddrProtocol.HTTP_PATH) {
            kinds.removeLast();
        }
        return switch (kinds.stream().map(MultiaddrProtocol::label).collect(Collectors.joining("/"))) {
            case "ws", "sni/ws" -> Optional.of(Kind.WS);
            case "wss", "tls/ws", "tls/sni/ws" -> Optional.of(Kind.WSS);
            default -> Optional.empty();
        };
    }

    boolean ws() {
        return kind != Kind.PLAIN;
    }

    /**
     * Decodes an http-path component, whose value has no leading slash. Only characters that need no escaping are
     * accepted.
     */
    private static String path(Multiaddr address, Component component) {
        String path = new String(component.value().toArray(), StandardCharsets.ISO_8859_1);
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (c <= ' ' || c >= 0x7f || c == '?' || c == '#') {
                throw new IllegalArgumentException("the HTTP path of " + address
                        + " has a character that a request cannot carry; use printable ASCII without ? and #");
            }
        }
        return path.startsWith("/") ? path : "/" + path;
    }

    private static IllegalArgumentException unknown(Multiaddr address) {
        List<MultiaddrProtocol> kinds =
                address.components().stream().map(Component::protocol).toList();
        String why;
        if (kinds.getFirst().label().startsWith("dns")) {
            why = "it has a host name, which must be resolved to an IP address first";
        } else if (kinds.stream().anyMatch(kind -> kind.label().equals("udp"))) {
            why = "it is a UDP address; for QUIC, end it with /quic-v1, as in /ip4/192.0.2.7/udp/4001/quic-v1";
        } else {
            why = "the address must be /ip4|ip6/ADDRESS/tcp/PORT, optionally followed by /ws or /tls/ws";
        }
        return new IllegalArgumentException("cannot use TCP at " + address + ": " + why);
    }

    /** Returns the address of one end of a socket. */
    static TcpAddress of(InetSocketAddress socket, Kind kind) {
        return new TcpAddress(IpAddress.of(socket.getAddress().getAddress()), "", socket.getPort(), kind, "", "/");
    }

    SocketProtocolFamily family() {
        return ip.v4() ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
    }

    InetSocketAddress socket() {
        return SocketAddresses.of(ip, zone, port);
    }

    TcpAddress at(IpAddress otherIp, int otherPort) {
        return new TcpAddress(otherIp, zone, otherPort, kind, server, path);
    }

    /** Returns the name for which the server's certificate must be valid. */
    String certificateName() {
        return server.isEmpty() ? ip.toString() : server;
    }

    /** Returns the value of the Host header, without the port if it is the scheme's default. */
    String host() {
        String host = server.isEmpty() && !ip.v4() ? "[" + ip + "]" : certificateName();
        return port == (kind == Kind.WSS ? HTTPS : HTTP) ? host : host + ":" + port;
    }

    Multiaddr multiaddr() {
        Multiaddr tcp = Multiaddr.of(new Endpoint(ip, port), "tcp");
        if (!ws()) {
            return tcp;
        }
        List<Component> all = new ArrayList<>(tcp.components());
        if (kind == Kind.WSS) {
            all.add(new Component(MultiaddrProtocol.TLS, Bytes.EMPTY));
            if (!server.isEmpty()) {
                all.add(Component.parse(MultiaddrProtocol.SNI, server));
            }
        }
        all.add(new Component(MultiaddrProtocol.WS, Bytes.EMPTY));
        if (!path.equals("/")) {
            all.add(new Component(
                    MultiaddrProtocol.HTTP_PATH, Bytes.wrap(path.substring(1).getBytes(StandardCharsets.ISO_8859_1))));
        }
        return Multiaddr.of(all);
    }
}
