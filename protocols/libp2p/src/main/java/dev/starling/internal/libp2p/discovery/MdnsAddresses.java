package dev.starling.internal.libp2p.discovery;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Selects the addresses that may appear in multicast DNS, and converts them to and from TXT strings of the form
 * {@code dnsaddr=…/p2p/ID}.
 */
final class MdnsAddresses {
    static final String PREFIX = "dnsaddr=";

    private static final Pattern PRINTABLE = Pattern.compile("[\\x21-\\x7e]*");

    private MdnsAddresses() {}

    /**
     * Returns the TXT string that announces {@code address} for the peer {@code self}, or empty if it would be too
     * long.
     */
    static Optional<String> announcement(Multiaddr address, PeerId self) {
        String text;
        try {
            text = PREFIX + address.withPeerId(self);
        } catch (IllegalArgumentException tooLongWithTheId) {
            return Optional.empty();
        }
        return text.getBytes(StandardCharsets.UTF_8).length <= DnsRecord.Txt.STRING_BYTES_MAX
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Returns the address in a TXT string, or empty if the address is invalid or has no peer id. */
    static Optional<Multiaddr> parse(String text) {
        if (!PRINTABLE.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            Multiaddr address = Multiaddr.parse(text.substring(PREFIX.length()));
            return address.peerId().isPresent() ? Optional.of(address) : Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether {@code address} may be announced on {@code link}, or accepted from a neighbour on that link.
     *
     * @param sameMachine whether the announcement comes from this machine, in which case loopback addresses are usable
     */
    static boolean permitted(Multiaddr address, MdnsLink link, boolean sameMachine, boolean allowPublic) {
        Multiaddr.Component first = address.components().getFirst();
        boolean ip = first.protocol() == MultiaddrProtocol.IP4 || first.protocol() == MultiaddrProtocol.IP6;
        if (!ip || address.components().size() < 2 || address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
            return false;
        }
        IpAddress host = IpAddress.of(first.value().toArray());
        if (host.isWildcard() || host.isMulticastOrReserved() || isLinkLocal6(host)) {
            return false;
        }
        if (host.isLoopback()) {
            return sameMachine || link.isLoopback();
        }
        return allowPublic || host.isPrivate() || link.isOnLink(host);
    }

    /**
     * Tests for fe80::/10. Such an address is unusable without a zone, and a zone is meaningful only on one machine.
     */
    private static boolean isLinkLocal6(IpAddress ip) {
        return !ip.v4() && (ip.high() >>> 54) == 0x3fa;
    }
}
