package dev.starling.internal.host;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multiaddr.Component;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Texts;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses addresses in the forms that users write: multiaddrs and {@code HOST:PORT}. Surrounding white space, quotes and
 * punctuation from copying are ignored. All methods are thread-safe, and they neither block nor resolve host names.
 */
public final class Addresses {
    /** Matches protocol names in any case. They must be lower case, but phone keyboards capitalise the first letter. */
    private static final Pattern PROTOCOL = Pattern.compile(
            "/(ip4|ip6|ip6zone|dns|dns4|dns6|dnsaddr|tcp|udp|ws|wss|tls|sni|p2p|ipfs|http-path)(?=/|$)",
            Pattern.CASE_INSENSITIVE);

    /** Matches a host name, an IPv4 address or a bracketed IPv6 address, followed by a colon and a port. */
    private static final Pattern HOST_PORT = Pattern.compile("(\\[[^\\]]+]|[^:/\\s]+):([0-9]{1,5})");

    private Addresses() {}

    /** Removes copy-and-paste artefacts and converts protocol names to lower case. */
    private static String normalize(String address) {
        String bare = Texts.pasted(address);
        return bare.startsWith("/")
                ? PROTOCOL.matcher(bare).replaceAll(name -> name.group().toLowerCase(Locale.ROOT))
                : bare;
    }

    /**
     * Returns whether an address belongs to a libp2p transport and not to the Stream Relay Protocol. The SRP forms are
     * {@code HOST:PORT}, {@code /ip4/A/udp/P} and {@code /ip6/A/udp/P}.
     */
    public static boolean isLibp2p(String address) {
        String bare = normalize(address);
        if (!bare.startsWith("/")) {
            return false;
        }
        List<String> names = List.of(bare.split("/"));
        try {
            return namesTransport(Multiaddr.parse(bare));
        } catch (IllegalArgumentException e) {
            // The parser that the caller then selects reports the error.
            return names.contains("tcp") || names.contains("dnsaddr");
        }
    }

    /** Whether an address has the form {@code HOST:PORT}, which names a UDP port as well as a TCP port. */
    public static boolean isHostAndPort(String address) {
        return HOST_PORT.matcher(normalize(address)).matches();
    }

    /**
     * Returns whether an address names a connection-oriented transport: TCP, a dnsaddr list, or a protocol on top of
     * UDP.
     */
    private static boolean namesTransport(Multiaddr address) {
        List<Component> components = address.withoutPeerId().orElse(address).components();
        return components.stream().map(Component::protocol).anyMatch(protocol -> switch (protocol) {
            case IP4, IP6, IP6ZONE, DNS, DNS4, DNS6, UDP, P2P -> false;
            default -> true;
        });
    }

    /**
     * Parses a UDP endpoint given as {@code /ip4/A/udp/P}, {@code /ip6/A/udp/P} or {@code IP:PORT}. A trailing
     * {@code /p2p/ID} is allowed and ignored.
     *
     * @throws PeerException with {@link PeerException.Code#BAD_ADDRESS} for any other form, including host names
     */
    public static Endpoint parseUdp(String address) {
        try {
            String bare = normalize(address);
            refusePortAlone(bare);
            return bare.startsWith("/") ? udp(Multiaddr.parse(bare)) : Endpoint.parse(bare);
        } catch (IllegalArgumentException e) {
            throw invalid(address, e, "/ip4/192.0.2.7/udp/9001 or 192.0.2.7:9001");
        }
    }

    /**
     * Parses the address of a libp2p transport, such as {@code /ip4/A/tcp/P}, {@code …/tcp/P/ws} or
     * {@code /dns4/NAME/tcp/P}, with or without {@code /p2p/ID}. {@code HOST:PORT} is converted to a TCP multiaddr.
     *
     * @throws PeerException with {@link PeerException.Code#BAD_ADDRESS} for any other form
     */
    public static Multiaddr parseLibp2p(String address) {
        try {
            String bare = normalize(address);
            refusePortAlone(bare);
            Matcher plain = HOST_PORT.matcher(bare);
            if (!bare.isEmpty() && !bare.contains("/") && !bare.contains(":")) {
                throw new IllegalArgumentException("it has no port");
            }
            Multiaddr parsed = plain.matches() ? tcp(plain.group(1), plain.group(2)) : Multiaddr.parse(bare);
            if (namesTransport(parsed)) {
                return Multiaddr.of(parsed.components().stream()
                        .map(Addresses::withAsciiName)
                        .toList());
            }
            throw new IllegalArgumentException(
                    isHostOnly(parsed) ? "it has no port" : "it is not a TCP, WebSocket or QUIC address");
        } catch (IllegalArgumentException e) {
            throw invalid(address, e, "/ip4/192.0.2.7/tcp/4001 or /ip4/192.0.2.7/tcp/4001/ws/p2p/12D3Koo…");
        }
    }

    /** Parses an address that other peers are to dial. */
    public static Multiaddr parseAnnounced(String address) {
        Multiaddr parsed = parseLibp2p(address);
        boolean anyPort = parsed.first(MultiaddrProtocol.TCP)
                .or(() -> parsed.first(MultiaddrProtocol.UDP))
                .map(Component::text)
                .filter("0"::equals)
                .isPresent();
        if (anyPort || parsed.endpoint().filter(at -> at.ip().isWildcard()).isPresent()) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "cannot announce " + address
                            + ": a wildcard address or port 0 cannot be dialed;"
                            + " give the address and port that other peers use");
        }
        return parsed;
    }

    private static Component withAsciiName(Component component) {
        return switch (component.protocol()) {
            case DNS, DNS4, DNS6, DNSADDR, SNI ->
                Component.parse(component.protocol(), HostNames.parse(component.text()));
            default -> component;
        };
    }

    private static void refusePortAlone(String address) {
        if (address.matches(":?[0-9]{1,5}")) {
            throw new IllegalArgumentException("it has only a port, and no host such as 127.0.0.1 or 0.0.0.0");
        }
    }

    /** Returns the exception for an invalid address. The given examples replace those in the message of the cause. */
    private static PeerException invalid(String address, IllegalArgumentException cause, String examples) {
        String reason = String.valueOf(cause.getMessage()).replaceFirst("(?s); expected e\\.g\\. .*", "");
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                "cannot use the address \"" + address + "\": " + reason + "; expected e.g. " + examples,
                cause);
    }

    /** Returns whether an address names only a host, without a port or a transport. */
    private static boolean isHostOnly(Multiaddr address) {
        return address.components().stream().map(Component::protocol).allMatch(protocol -> switch (protocol) {
            case IP4, IP6, IP6ZONE, DNS, DNS4, DNS6 -> true;
            default -> false;
        });
    }

    private static Multiaddr tcp(String host, String port) {
        String name = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        String kind = "/dns/";
        try {
            kind = IpAddress.parse(name).v4() ? "/ip4/" : "/ip6/";
        } catch (IllegalArgumentException aName) {
            if (host.startsWith("[") || name.matches("[0-9.]+")) {
                throw aName;
            }
        }
        return Multiaddr.parse(kind + name + "/tcp/" + port);
    }

    /**
     * Returns the peer id with which these addresses end, or empty if none of them has a peer id.
     *
     * @throws PeerException with {@link PeerException.Code#BAD_ADDRESS} if they have different peer ids
     */
    public static Optional<PeerId> commonPeerId(List<Multiaddr> addresses) {
        if (addresses.size() == 1) {
            return addresses.getFirst().peerId();
        }
        List<PeerId> named = addresses.stream()
                .map(Multiaddr::peerId)
                .flatMap(Optional::stream)
                .distinct()
                .toList();
        if (named.size() > 1) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS,
                    "the addresses belong to different peers; connect to each peer separately: " + named);
        }
        return named.stream().findFirst();
    }

    /** Returns the addresses that contain a network location, omitting those that are only {@code /p2p/ID}. */
    public static List<Multiaddr> filterDialable(List<Multiaddr> addresses) {
        List<Multiaddr> dialable = new ArrayList<>(addresses);
        dialable.removeIf(address -> address.withoutPeerId().isEmpty());
        return List.copyOf(dialable);
    }

    private static Endpoint udp(Multiaddr address) {
        List<Component> components = address.withoutPeerId().orElse(address).components();
        if (components.size() != 2 || components.getLast().protocol() != MultiaddrProtocol.UDP) {
            throw new IllegalArgumentException("it is not a UDP address");
        }
        return address.endpoint()
                .orElseThrow(
                        () -> new IllegalArgumentException("it has a host name, but an IP address is required here"));
    }
}
