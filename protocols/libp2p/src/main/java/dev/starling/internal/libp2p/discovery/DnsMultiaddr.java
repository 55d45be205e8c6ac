package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multiaddr.Component;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A multiaddr that begins with a DNS name.
 *
 * @param protocol dns, dns4, dns6 or dnsaddr
 * @param name the domain name
 * @param rest the components after the name, up to any {@code /p2p-circuit}
 * @param circuit the components from {@code /p2p-circuit} on, which describe the path beyond the named relay
 */
record DnsMultiaddr(MultiaddrProtocol protocol, String name, List<Component> rest, List<Component> circuit) {
    private static final int NAME_CHARS_MAX = 253;
    private static final Pattern AUTO_TLS = Pattern.compile("(?i)([0-9a-f-]+)\\.[0-9a-z]+\\.libp2p\\.direct\\.?");

    /** Splits {@code address}, or returns empty if it does not begin with a DNS name. */
    static Optional<DnsMultiaddr> of(Multiaddr address) {
        Component first = address.components().getFirst();
        boolean named = switch (first.protocol()) {
            case DNS, DNS4, DNS6, DNSADDR -> true;
            default -> false;
        };
        if (!named) {
            return Optional.empty();
        }
        List<Component> all = address.components();
        int circuit = all.size();
        for (int i = all.size() - 1; i > 0; i--) {
            circuit = all.get(i).protocol() == MultiaddrProtocol.P2P_CIRCUIT ? i : circuit;
        }
        return Optional.of(new DnsMultiaddr(
                first.protocol(), first.text(), all.subList(1, circuit), all.subList(circuit, all.size())));
    }

    /** Returns the record types to look up for the name {@link #queryName()}. */
    List<DnsaddrOutput.Kind> recordTypes() {
        return switch (protocol) {
            case DNS4 -> List.of(DnsaddrOutput.Kind.A);
            case DNS6 -> List.of(DnsaddrOutput.Kind.AAAA);
            case DNSADDR -> List.of(DnsaddrOutput.Kind.TXT);
            default -> List.of(DnsaddrOutput.Kind.A, DnsaddrOutput.Kind.AAAA);
        };
    }

    /** Returns the domain name to query (libp2p addressing, dnsaddr). */
    String queryName() {
        return protocol == MultiaddrProtocol.DNSADDR ? "_dnsaddr." + name : name;
    }

    /** Returns the IP address that a name of AutoTLS contains, as {@code 192-0-2-1.PEER.libp2p.direct} does, if its family is wanted. */
    Optional<IpAddress> containedIp() {
        Matcher parts = AUTO_TLS.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String label = parts.group(1);
        try {
            return Optional.of(IpAddress.parse(label.replace('-', label.matches("\\d+(-\\d+){3}") ? '.' : ':')))
                    .filter(ip -> recordTypes().contains(ip.v4() ? DnsaddrOutput.Kind.A : DnsaddrOutput.Kind.AAAA));
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
    }

    boolean hasValidLength() {
        return queryName().length() <= NAME_CHARS_MAX;
    }

    /**
     * Returns the address that results from a TXT record, or empty if {@code found} does not end with the components
     * that follow the name. In particular, this filters out the addresses of other peers.
     */
    Optional<Multiaddr> matching(Multiaddr found) {
        List<Component> all = found.components();
        int from = all.size() - rest.size();
        boolean fits = from >= 0 && all.subList(from, all.size()).equals(rest);
        return fits ? joined(all) : Optional.empty();
    }

    /** Returns the address with the name replaced by {@code ip}. */
    Optional<Multiaddr> withIp(IpAddress ip) {
        List<Component> all = new ArrayList<>();
        all.add(new Component(ip.v4() ? MultiaddrProtocol.IP4 : MultiaddrProtocol.IP6, Bytes.wrap(ip.toArray())));
        all.addAll(withServerName());
        return joined(all);
    }

    /**
     * Returns the components that follow the name. A WebSocket address retains the name as {@code /sni}, because it
     * appears in the certificate and in the HTTP Host header, by which proxies route.
     */
    private List<Component> withServerName() {
        List<Component> out = new ArrayList<>();
        boolean known = false;
        for (Component component : rest) {
            known |= component.protocol() == MultiaddrProtocol.SNI;
            boolean secure = component.protocol() == MultiaddrProtocol.WSS;
            if (secure) {
                out.add(plain(MultiaddrProtocol.TLS));
            }
            if (!known && (secure || component.protocol() == MultiaddrProtocol.WS)) {
                out.add(Component.parse(MultiaddrProtocol.SNI, name));
            }
            out.add(secure ? plain(MultiaddrProtocol.WS) : component);
        }
        return out;
    }

    private static Component plain(MultiaddrProtocol protocol) {
        return new Component(protocol, Bytes.EMPTY);
    }

    private Optional<Multiaddr> joined(List<Component> head) {
        List<Component> all = new ArrayList<>(head);
        all.addAll(circuit);
        try {
            return Optional.of(Multiaddr.of(all));
        } catch (IllegalArgumentException overALimit) {
            return Optional.empty();
        }
    }
}
