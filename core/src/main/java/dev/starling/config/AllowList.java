package dev.starling.config;

import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Excerpt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The clients that may use a server. A client is allowed if its peer id or its IP address matches an entry. A list
 * without entries allows every client, except for {@link #CLOSED}. Instances are immutable.
 */
public final class AllowList {
    /** The list without entries, which allows every client. */
    public static final AllowList OPEN = new AllowList(Set.of(), List.of(), /* open= */ true);

    /** The list that allows no client, for a server whose last allowed client has been removed. */
    public static final AllowList CLOSED = new AllowList(Set.of(), List.of(), /* open= */ false);

    private final Set<PeerId> peers;
    private final List<Subnet> networks;
    private final boolean open;

    private AllowList(Set<PeerId> peers, List<Subnet> networks, boolean open) {
        this.open = open;
        this.peers = Set.copyOf(peers);
        this.networks = List.copyOf(networks);
    }

    /**
     * Parses a list.
     *
     * @param entries peer ids, IP addresses, and networks in CIDR notation such as {@code 192.0.2.0/24}
     * @throws IllegalArgumentException if an entry is invalid; the message quotes it
     */
    public static AllowList parse(Collection<String> entries) {
        Set<PeerId> peers = new HashSet<>();
        List<Subnet> networks = new ArrayList<>();
        for (String entry : entries) {
            String text = entry.strip();
            try {
                if (text.contains(".") || text.contains(":")) {
                    networks.add(network(text));
                } else {
                    peers.add(PeerId.parse(text));
                }
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(
                        Excerpt.quote(entry) + " is not a peer id, an IP address or a network", invalid);
            }
        }
        return new AllowList(peers, networks, entries.isEmpty());
    }

    /** Parses an IP address or a network in CIDR notation, or throws an {@link IllegalArgumentException}. */
    public static Subnet network(String text) {
        int slash = text.indexOf('/');
        IpAddress ip = IpAddress.parse(slash < 0 ? text : text.substring(0, slash));
        return new Subnet(ip, slash < 0 ? (ip.v4() ? 32 : 128) : Integer.parseInt(text.substring(slash + 1)));
    }

    /** Returns the peer ids and the networks that both lists allow. A peer that one allows by id and the other by address is left out. */
    public AllowList intersect(AllowList other) {
        if (open || other.open) {
            return open ? other : this;
        }
        Set<PeerId> common = new HashSet<>(peers);
        common.retainAll(other.peers);
        return new AllowList(
                common,
                Stream.concat(
                                networks.stream().filter(other::covers),
                                other.networks.stream().filter(this::covers))
                        .distinct()
                        .toList(),
                /* open= */ false);
    }

    private boolean covers(Subnet inner) {
        return networks.stream()
                .anyMatch(outer -> outer.prefixBits() <= inner.prefixBits() && outer.contains(inner.address()));
    }

    /** Returns the peer ids in the list. */
    public Set<PeerId> peers() {
        return peers;
    }

    /** Returns whether the list allows every client. */
    public boolean isOpen() {
        return open;
    }

    /** Returns whether a client of a protocol without peer ids is allowed. */
    public boolean allows(IpAddress address) {
        return isOpen() || networks.stream().anyMatch(network -> network.contains(address));
    }

    /**
     * Returns whether a peer is allowed.
     *
     * @param address the address from which it connects, or empty if its transport has none
     */
    public boolean allows(PeerId peer, Optional<IpAddress> address) {
        return isOpen() || peers.contains(peer) || address.filter(this::allows).isPresent();
    }

    /** Returns the size of the list, without its entries. */
    @Override
    public String toString() {
        return open ? "AllowList[open]" : "AllowList[" + peers.size() + " peers, " + networks.size() + " networks]";
    }
}
