package dev.starling.cli.address;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The bootstrap addresses that an invitation passes on to another person.
 *
 * @param addresses empty if the peer does not listen and has no public bootstrap peer
 * @param scope from where they can be reached
 */
public record JoinAddresses(List<Multiaddr> addresses, Scope scope) {
    /** The scope in which an address is reachable, widest first. */
    public enum Scope {
        INTERNET,
        LOCAL_NETWORK,
        THIS_MACHINE;

        /** A DNS name other than {@code localhost} counts as public. */
        public static Scope of(Multiaddr address) {
            return address.endpoint()
                    .map(endpoint -> of(endpoint.ip()))
                    .orElseGet(() -> address.components().getFirst().text().equalsIgnoreCase("localhost")
                            ? THIS_MACHINE
                            : INTERNET);
        }

        /** Returns the scope of an IP address or a DNS name, as written in a URL. */
        public static Scope ofHost(String host) {
            try {
                return of(IpAddress.parse(host.replace("[", "").replace("]", "")));
            } catch (IllegalArgumentException name) {
                return host.equalsIgnoreCase("localhost") ? THIS_MACHINE : INTERNET;
            }
        }

        public static Scope of(IpAddress ip) {
            return ip.isLoopback() || ip.isWildcard() ? THIS_MACHINE : ip.isPrivate() ? LOCAL_NETWORK : INTERNET;
        }
    }

    /** Chooses the addresses for a running peer. */
    public static JoinAddresses of(Peer peer) {
        return of(ProtocolHost.of(peer).bootstrap(), peer.addresses());
    }

    /** Repeats the public bootstrap peers, and adds the peer's own best address unless that one reaches less far. */
    static JoinAddresses of(List<Multiaddr> bootstrap, List<Multiaddr> own) {
        List<Multiaddr> chosen = new ArrayList<>(bootstrap.stream()
                .filter(address -> Scope.of(address) == Scope.INTERNET)
                .toList());
        own.stream()
                .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .min(Comparator.comparing(Scope::of))
                .filter(best -> chosen.isEmpty() || Scope.of(best) == Scope.INTERNET)
                .ifPresent(chosen::add);
        return new JoinAddresses(
                List.copyOf(chosen), chosen.isEmpty() ? Scope.THIS_MACHINE : Scope.of(chosen.getFirst()));
    }

    /** The command-line options for the other person. */
    public String options() {
        return addresses.isEmpty()
                ? "--bootstrap ADDR"
                : addresses.stream().map(address -> "--bootstrap " + address).collect(Collectors.joining(" "));
    }
}
