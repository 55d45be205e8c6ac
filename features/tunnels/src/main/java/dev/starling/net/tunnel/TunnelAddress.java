package dev.starling.net.tunnel;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.core.util.Ports;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.platform.Variables;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.SocketPaths;
import dev.starling.peer.PeerException;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The local end of a tunnel: a TCP or UDP host and port, or the path of a Unix socket. Instances are immutable and thread-safe. */
public final class TunnelAddress {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String PROTOCOL = "(?:tcp|udp|sctp|quic|https?)[46]?";

    /** The name of a host that is rather a protocol, as in socat's {@code udp:53}. */
    private static final Pattern PROTOCOL_AS_HOST =
            Pattern.compile("(?i)(" + PROTOCOL + "(?:-listen|-connect)?|unix|port):([0-9]+)");

    /** A range or a list of ports, or a mapping of one port to another. */
    private static final Pattern SEVERAL_PORTS = Pattern.compile(
            "(?i)([^/]*:)?[0-9]+(/" + PROTOCOL + ")?([-\\u2013,;+ ]+|\\.\\.)[0-9][^/:]*(/.*)?|[0-9]+:[0-9]+");

    /** An element of a text with slashes that belongs in a network address. */
    private static final Pattern NETWORK_ELEMENT = Pattern.compile(
            "(?i)[^\\p{L}]+|.+[:=].*|:.*|\\s*" + PROTOCOL + "(\\W+" + PROTOCOL + ")*\\W*" + "|ip[46](zone)?|dns[46]");

    /** A port with the slash of a browser's address bar, or with Docker's suffix. */
    private static final Pattern PORT_WITH_SUFFIX = Pattern.compile("(?i)((?!unix:)(?:[^/]*:)?[0-9]+)/(tcp|udp)?");

    /** A text that has a slash, but begins with a port, a host or a protocol instead of a folder. */
    private static final Pattern NETWORK_ADDRESS = Pattern.compile(
            "(?i)(?!.*\\.sock(et)?$)((//)?([^/]*:[0-9]+|[0-9][0-9.]*|\\[.*]|localhost|([a-z0-9-]+\\.)+[a-z]{2,})(/.*)?"
                    + "|/?(tcp|udp|dnsaddr|p2p)/.*|[a-z]{2,}:/.*)");

    private final String host;
    private final int port;
    private final @Nullable Path path;
    private final boolean portOnly;
    private final boolean udp;

    private TunnelAddress(String host, int port, @Nullable Path path, boolean portOnly, boolean udp) {
        this.udp = udp;
        this.host = host;
        this.port = port;
        this.path = path;
        this.portOnly = portOnly;
    }

    /**
     * Returns a TCP address. A host name is resolved for each connection.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the host is invalid, or the port is not from 0 to 65535
     */
    public static TunnelAddress tcp(String host, int port) {
        return tcp(host, port, /* portOnly= */ false);
    }

    private static TunnelAddress tcp(String host, int port, boolean portOnly) {
        if (port < 0 || port > Ports.MAX) {
            throw invalid(host + ":" + port, "the port must be from 0 to " + Ports.MAX);
        }
        try {
            String ascii = host.isEmpty() ? LOOPBACK : HostNames.parse(host.replaceFirst("^\\[(.*)]$", "$1"));
            return new TunnelAddress(ascii, port, null, portOnly, /* udp= */ false);
        } catch (IllegalArgumentException e) {
            throw invalid(host + ":" + port, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns a UDP address. As a target, a host name is resolved again every few seconds while it is in use.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the host is invalid, or the port is not from 0 to 65535
     */
    public static TunnelAddress udp(String host, int port) {
        return tcp(host, port).asUdp();
    }

    TunnelAddress asUdp() {
        return new TunnelAddress(host, port, null, portOnly, /* udp= */ true);
    }

    /** Returns the address of a Unix socket. */
    public static TunnelAddress unix(Path path) {
        return new TunnelAddress("", 0, path.toAbsolutePath(), /* portOnly= */ false, /* udp= */ false);
    }

    /**
     * Parses {@code HOST:PORT}, a {@linkplain #isPortOnly port alone}, a TCP or UDP multiaddr, {@code unix:PATH}, or a path with a slash. A port
     * may be followed by {@code /}, {@code /tcp} or {@code /udp}, and a path may begin with {@code ~}. This method does not resolve names.
     *
     * @throws PeerException with {@code BAD_ADDRESS} for any other form
     */
    public static TunnelAddress parse(String text) {
        return parse(text, Path.of(""));
    }

    /** Like {@link #parse(String)}, but the relative path of a socket refers to a folder, such as that of a configuration file. */
    public static TunnelAddress parse(String text, Path folder) {
        String bare = Texts.stripped(text);
        if (!bare.matches("unix:.*|.*\\.sock(et)?")
                && SEVERAL_PORTS.matcher(bare).matches()) {
            throw invalid(bare, "a tunnel has exactly one port, so give each port a tunnel of its own");
        }
        if (bare.matches("(?i)([^/]*:)?/(tcp|udp)") && !bare.startsWith("unix:")) {
            throw invalid(bare, "it has no port");
        }
        Matcher suffixed = PORT_WITH_SUFFIX.matcher(bare);
        if (!suffixed.matches()) {
            return parseWithoutSuffix(bare, folder);
        }
        TunnelAddress address = parseWithoutSuffix(suffixed.group(1), folder);
        return "udp".equalsIgnoreCase(suffixed.group(2)) ? address.asUdp() : address;
    }

    private static TunnelAddress parseWithoutSuffix(String bare, Path folder) {
        if (bare.matches(":?[-+]?[0-9]+")) {
            try {
                return tcp(LOOPBACK, Ports.parse(bare.replace(":", "")), /* portOnly= */ true);
            } catch (IllegalArgumentException e) {
                throw invalid(bare, String.valueOf(e.getMessage()));
            }
        }
        Matcher prefixed = PROTOCOL_AS_HOST.matcher(bare);
        if (prefixed.matches() && !bare.startsWith("unix:")) {
            throw invalid(
                    bare,
                    prefixed.group(1) + " is not taken for a host name; write " + prefixed.group(2)
                            + (bare.matches("(?i)(udp|quic).*") ? "/udp" : "") + ", or /dns/" + prefixed.group(1)
                            + "/tcp/" + prefixed.group(2) + " for a host of that name");
        }
        if (bare.matches("(?i)[a-z][a-z0-9+.-]*://.*") && !bare.startsWith("unix:")) {
            throw invalid(bare, "a tunnel carries bytes, so give only the host and the port of this URL");
        }
        boolean multiaddr = bare.matches("/(ip4|ip6|dns|dns4|dns6)/.*");
        if (bare.startsWith("unix:") || (!multiaddr && (bare.contains("/") || bare.contains(File.separator)))) {
            if (!bare.startsWith("unix:") && isNetworkAddress(bare)) {
                throw invalid(
                        bare,
                        bare.matches("(?i)(.*/)?udp(/.*)?")
                                ? "write a UDP address as HOST:PORT/udp"
                                : "give only the host and the port, or write unix: before the path of a socket");
            }
            return parsePath(bare.replaceFirst("^unix:(//)?|^/unix(?=/)", ""), bare, folder);
        }
        if (multiaddr && bare.matches("/[^/]+/[^/]+/udp/[0-9]+")) {
            return parseWithoutSuffix(bare.replace("/udp/", "/tcp/"), folder).asUdp();
        }
        List<Multiaddr.Component> parts;
        try {
            parts = Addresses.parseLibp2p(bare).components();
        } catch (PeerException e) {
            String advice =
                    bare.chars().anyMatch(c -> c > 0x7f) ? ", or the name must be written in its xn-- form" : "";
            throw invalid(
                    bare,
                    bare.contains(":") || multiaddr ? "the host or the port is invalid" + advice : "it has no port");
        }
        if (parts.size() != 2 || parts.getLast().protocol() != MultiaddrProtocol.TCP) {
            throw invalid(bare, "it is not a plain TCP address or UDP address");
        }
        return tcp(parts.getFirst().text(), Ports.parse(parts.getLast().text()));
    }

    /** Without {@code unix:}, a text is a path only if nothing in it suggests a port, a host or a protocol. */
    private static boolean isNetworkAddress(String text) {
        if (text.matches("(\\.\\.?|[A-Za-z]:)/.*|~.*|.*\\.sock(et)?")) {
            return false;
        }
        List<String> elements = List.of(text.split("/", -1));
        return NETWORK_ADDRESS.matcher(text).matches()
                || (text.startsWith("/")
                                ? Stream.of(elements.get(1))
                                : Stream.of(elements.getFirst(), elements.getLast()))
                        .anyMatch(NETWORK_ELEMENT.asMatchPredicate());
    }

    private static TunnelAddress parsePath(String path, String text, Path folder) {
        if (path.startsWith("@")) {
            throw invalid(text, "abstract sockets are not supported");
        }
        if (path.isEmpty()) {
            throw invalid(text, "it has no path");
        }
        if (path.endsWith("/")) {
            throw invalid(text, "it has no port, and the path of a socket cannot end with a slash");
        }
        try {
            Path socket = HomeFolder.expand(path, Variables.ofProcess(), folder).toAbsolutePath();
            if (!SocketPaths.isUsable(socket)) {
                throw invalid(
                        text,
                        "the path is too long for a Unix socket; give it a name of at most "
                                + SocketPaths.NAME_BYTES_MAX + " bytes");
            }
            if (Files.isDirectory(socket)) {
                throw invalid(text, "it is a folder, so add the name of the socket in it");
            }
            return unix(socket);
        } catch (InvalidPathException e) {
            throw invalid(text, e.getReason());
        }
    }

    private static PeerException invalid(String text, String reason) {
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                "cannot use the address \"" + text + "\": " + reason
                        + "; expected e.g. 127.0.0.1:8080, 8080, 53/udp or unix:/run/app.sock");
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

    /** Returns the TCP or UDP port, or 0 for a Unix socket. */
    public int port() {
        return port;
    }

    /** Returns whether this is a UDP port. */
    public boolean isUdp() {
        return udp;
    }

    /**
     * Returns whether only a port was given. Such an address equals {@code 127.0.0.1:PORT}, but as a target it also reaches a server that
     * listens only on {@code ::1}.
     */
    public boolean isPortOnly() {
        return portOnly;
    }

    /** Returns the absolute path of a Unix socket, or empty for a port. */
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

    /** Returns whether the host is an IP address, which needs no lookup. */
    boolean isLiteral() {
        return HostNames.isAddress(host);
    }

    /** Returns all socket addresses, because a server may listen on only one address of a name. May block. */
    List<SocketAddress> resolve() throws UnknownHostException {
        if (path != null) {
            return List.of(UnixDomainSocketAddress.of(path));
        }
        List<SocketAddress> all = new ArrayList<>();
        for (String name : portOnly ? List.of(LOOPBACK, "::1") : List.of(host)) {
            for (InetAddress ip : InetAddress.getAllByName(name)) {
                all.add(new InetSocketAddress(ip, port));
            }
        }
        return all;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TunnelAddress address && toString().equals(address.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    /** Returns {@code HOST:PORT}, {@code HOST:PORT/udp} or {@code unix:PATH}, which {@link #parse} reads. */
    @Override
    public String toString() {
        if (path != null) {
            return "unix:" + path;
        }
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port + (udp ? "/udp" : "");
    }
}
