package dev.starling.internal.host.libp2p.identify;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects the addresses that fit into a message. A machine with many IP addresses has more than other peers accept. */
public final class AddressSelection {
    private record Kind(List<MultiaddrProtocol> protocols, NetworkScope scope) {
        static Kind of(Multiaddr address) {
            return new Kind(
                    address.components().stream()
                            .map(Multiaddr.Component::protocol)
                            .toList(),
                    NetworkScope.at(address));
        }
    }

    private AddressSelection() {}

    /** Like {@link #fit(List, int, int)}, without a limit on the size. */
    public static List<Multiaddr> fit(List<Multiaddr> addresses, int countMax) {
        return fit(addresses, countMax, Integer.MAX_VALUE);
    }

    /**
     * Returns the addresses that fit both limits, in their original order. Every combination of transport and network scope
     * gets one address before any gets two. Later addresses are preferred, because a host lists its confirmed and announced
     * addresses after those of its interfaces.
     *
     * @param bytesMax the limit of the addresses' total size in binary form
     */
    public static List<Multiaddr> fit(List<Multiaddr> addresses, int countMax, int bytesMax) {
        if (addresses.size() <= countMax
                && addresses.stream()
                                .mapToInt(address -> address.bytes().length())
                                .sum()
                        <= bytesMax) {
            return addresses;
        }
        Map<Kind, Integer> counts = new HashMap<>();
        Map<Multiaddr, Integer> ranks = new HashMap<>();
        List<Multiaddr> distinct = addresses.stream().distinct().toList();
        distinct.reversed().forEach(address -> ranks.put(address, counts.merge(Kind.of(address), 1, Integer::sum)));
        Set<Multiaddr> selected = new HashSet<>();
        int bytesLeft = bytesMax;
        for (Multiaddr address : distinct.stream()
                .sorted(Comparator.comparingInt(one -> ranks.getOrDefault(one, 0)))
                .toList()) {
            int bytes = address.bytes().length();
            if (selected.size() < countMax && bytes <= bytesLeft) {
                selected.add(address);
                bytesLeft -= bytes;
            }
        }
        return distinct.stream().filter(selected::contains).toList();
    }
}
