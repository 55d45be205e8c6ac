package dev.starling.net.tunnel;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Addresses;
import dev.starling.peer.PeerException;
import dev.starling.text.Texts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The local end of a tunnel: a TCP host and port, or the path of a Unix socket. Instances are immutable and thread-safe. */
public final class TunnelAddress {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int PORT_MAX = 65_535;

    private final String host;
    private final int port;
    private final @Nullable Path path;

    private TunnelAddress(String host, int port, @Nullable Path path) {
        this.host = host;
        this.port = port;
        this.path = path;
    }

    /**
     * Returns a TCP address. A host name is resolved for each connection.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the port is not from 0 to 65535
     */
    public static TunnelAddress tcp(String host, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw invalid(host + ":" + port, "the port must be from 0 to " + PORT_MAX);
        }
        return new TunnelAddress(host, port, null);
    }

    /** Returns the address of a Unix socket. */
    public static TunnelAddress unix(Path path) {
        return new TunnelAddress("", 0, path.toAbsolutePath());
    }

    /**
     * Parses {@code HOST:PORT}, a port alone (which means 127.0.0.1), a TCP multiaddr, {@code unix:PATH}, or a path
     * with a slash. This method does not resolve names.
     *
     * @throws PeerException with {@code BAD_ADDRESS} for any other form
     */
    public static TunnelAddress parse(String text) {
        String bare = Texts.stripped(text);
        if (bare.matches(":?[0-9]{1,9}")) {
            return tcp(LOOPBACK, Integer.parseInt(bare.replace(":", "")));
        }
        if (bare.matches("(?i)[a-z][a-z0-9+.-]*://.*") && !bare.startsWith("unix:")) {
            throw invalid(bare, "a tunnel carries bytes, so give only the host and the port of this URL");
        }
        boolean multiaddr = bare.matches("/(ip4|ip6|dns|dns4|dns6)/.*");
        if (bare.startsWith("unix:") || (!multiaddr && bare.contains("/"))) {
            return parsePath(bare.replaceFirst("^unix:(//)?|^/unix(?=/)", ""), bare);
        }
        List<Multiaddr.Component> parts;
        try {
            parts = Addresses.stream(bare).components();
        } catch (PeerException e) {
            throw invalid(bare, bare.contains(":") || multiaddr ? "the host or the port is invalid" : "it has no port");
        }
        if (parts.size() != 2 || parts.getLast().protocol() != MultiaddrProtocol.TCP) {
            throw invalid(bare, "it is not a plain TCP address");
        }
        return tcp(parts.getFirst().text(), Integer.parseInt(parts.getLast().text()));
    }

    private static TunnelAddress parsePath(String path, String text) {
        if (path.isEmpty()) {
            throw invalid(text, "it has no path");
        }
        try {
            return unix(Path.of(path));
        } catch (InvalidPathException e) {
            throw invalid(text, e.getReason());
        }
    }

    private static PeerException invalid(String text, String reason) {
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                "cannot use the address \"" + text + "\": " + reason
                        + "; expected e.g. 127.0.0.1:8080, 8080 or unix:/run/app.sock");
    }

    static TunnelAddress of(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? tcp(inet.getAddress().getHostAddress(), inet.getPort())
                : unix(((UnixDomainSocketAddress) address).getPath());
    }

    /** Returns the host name or IP address, or an empty string for a Unix socket. */
    public String host() {
        return host;
    }

    /** Returns the TCP port, or 0 for a Unix socket. */
    public int port() {
        return port;
    }

    /** Returns the absolute path of a Unix socket, or empty for a TCP address. */
    public Optional<Path> path() {
        return Optional.ofNullable(path);
    }

    /** Returns whether only programs on this machine can use this address. This method does not resolve names. */
    public boolean isLocal() {
        try {
            return path != null
                    || host.equalsIgnoreCase("localhost")
                    || IpAddress.parse(host).isLoopback();
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    /** Returns all socket addresses, because a server may listen on only one address of a name. May block. */
    List<SocketAddress> resolve() throws UnknownHostException {
        if (path != null) {
            return List.of(UnixDomainSocketAddress.of(path));
        }
        return Arrays.stream(InetAddress.getAllByName(host))
                .<SocketAddress>map(ip -> new InetSocketAddress(ip, port))
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TunnelAddress address && toString().equals(address.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    /** Returns {@code HOST:PORT} or {@code unix:PATH}, which {@link #parse} reads. */
    @Override
    public String toString() {
        if (path != null) {
            return "unix:" + path;
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
