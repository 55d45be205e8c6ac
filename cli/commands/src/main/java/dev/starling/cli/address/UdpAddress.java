package dev.starling.cli.address;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Parser;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.core.util.Ports;
import dev.starling.internal.host.Addresses;
import dev.starling.peer.PeerException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A UDP address from the command line: any form that {@link Addresses#parseUdp} accepts, or a host name as {@code HOST:PORT}
 * or {@code /dns4/HOST/udp/PORT}. Names are resolved when the address is used.
 *
 * @param text the address as written
 * @param known the endpoint, or null if a name must be resolved
 * @param host the host name, or empty if the endpoint is known
 * @param port the port that goes with the host name
 */
public record UdpAddress(String text, @Nullable Endpoint known, String host, int port) {
    /** STUN servers are often written as a URI (RFC 7064). */
    private static final Pattern STUN_SCHEME = Pattern.compile("(?i)^stun:(?://)?(?=.*:)");

    private static final Pattern MULTIADDR_NAME =
            Pattern.compile("(?i)/dns[46]?/([^/]+)/udp/([0-9]{1,5})(?:/(?:p2p|ipfs)/[^/]+)?/?");
    private static final Pattern TCP_MULTIADDR =
            Pattern.compile("(?i)(/(?:ip[46]|dns[46]?)/[^/]+)/tcp/([0-9]{1,5})(?:/(?:p2p|ipfs)/[^/]+)?/?");
    private static final Pattern HOST_PORT_NAME = Pattern.compile("([^:/\\[\\]]+):([0-9]{1,5})");

    /** Parses an option's value. */
    public static final class Converter implements Parser<UdpAddress> {
        public Converter() {}

        @Override
        public UdpAddress read(String text) {
            return parse(text);
        }
    }

    /**
     * Parses an address.
     *
     * @throws PeerException with BAD_ADDRESS
     */
    public static UdpAddress parse(String given) {
        String text = STUN_SCHEME.matcher(Texts.pasted(given)).replaceFirst("");
        Matcher name = MULTIADDR_NAME.matcher(text);
        if (!name.matches()) {
            name = HOST_PORT_NAME.matcher(text);
        }
        // Digits and dots alone are an IP address, perhaps a mistyped one.
        if (name.matches() && !name.group(1).matches("[0-9.]+")) {
            try {
                return new UdpAddress(text, null, HostNames.parseName(name.group(1)), Ports.parse(name.group(2)));
            } catch (IllegalArgumentException e) {
                throw new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "cannot use the address \"" + text + "\": " + e.getMessage(),
                        e);
            }
        }
        return new UdpAddress(text, Addresses.parseUdp(text), "", 0);
    }

    /**
     * As {@link #parse}, and also accepts the TCP multiaddr of a seed, because a seed uses one port number for UDP and TCP.
     *
     * @throws PeerException with BAD_ADDRESS
     */
    public static UdpAddress parseSeed(String given) {
        Matcher tcp = TCP_MULTIADDR.matcher(Texts.pasted(given));
        return parse(tcp.matches() ? tcp.group(1) + "/udp/" + tcp.group(2) : given);
    }

    /** Returns whether {@link #parseSeed} accepts the text. */
    public static boolean isAddress(String text) {
        try {
            parseSeed(text);
            return true;
        } catch (PeerException e) {
            return false;
        }
    }

    /**
     * Returns the endpoint, resolving the host name if there is one.
     *
     * @throws CommandFailed if the name cannot be resolved
     */
    public Endpoint endpoint(CommandEnvironment worlds) {
        if (known != null) {
            return known;
        }
        return worlds.lookUp(host)
                .map(ip -> new Endpoint(ip, port))
                .orElseThrow(() -> new CommandFailed("cannot resolve the host name \"" + host + "\" in \"" + text
                        + "\"; check its spelling and the network, or give an IP address"));
    }

    @Override
    public String toString() {
        return text;
    }
}
