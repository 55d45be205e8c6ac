package dev.starling.cli.address;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.netcheck.AddressScope;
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
public record JoinAddresses(List<Multiaddr> addresses, AddressScope scope) {

    /** Chooses the addresses for a running peer. */
    public static JoinAddresses of(Peer peer) {
        return of(ProtocolHost.of(peer).bootstrap(), peer.addresses());
    }

    /** Repeats the public bootstrap peers, and adds the peer's own best address unless that one reaches less far. */
    static JoinAddresses of(List<Multiaddr> bootstrap, List<Multiaddr> own) {
        List<Multiaddr> chosen = new ArrayList<>(bootstrap.stream()
                .filter(address -> AddressScope.of(address) == AddressScope.INTERNET)
                .toList());
        own.stream()
                .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .min(Comparator.comparing(AddressScope::of))
                .filter(best -> chosen.isEmpty() || AddressScope.of(best) == AddressScope.INTERNET)
                .ifPresent(chosen::add);
        return new JoinAddresses(
                List.copyOf(chosen), chosen.isEmpty() ? AddressScope.THIS_MACHINE : AddressScope.of(chosen.getFirst()));
    }

    /** The command-line options for the other person. */
    public String options() {
        return addresses.isEmpty()
                ? "--bootstrap ADDR"
                : addresses.stream().map(address -> "--bootstrap " + address).collect(Collectors.joining(" "));
    }
}
