package dev.starling.internal.nat.turn;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which peers the clients of a TURN server may exchange data with, so that they cannot reach the server's own
 * network or machine. A client may get a permission for the relay address, but only to reach other allocations.
 * The machine's other addresses are forbidden.
 */
final class PeerAddressFilter {
    private static final int IPV6_LINK_BITS = 64;

    private IpAddress relayAddress;
    /** The private networks that the operator has opened to clients. */
    private List<Subnet> opened = List.of();
    /** The addresses of the server's sockets and of its machine. */
    private final Set<IpAddress> listening = new HashSet<>();

    /**
     * Creates the filter.
     *
     * @param relayAddress the IP address of relayed transport addresses; {@link IpAddress#ANY} for that of the first socket
     * @param local the addresses of the machine
     */
    PeerAddressFilter(IpAddress relayAddress, Collection<IpAddress> local) {
        listening.addAll(local);
        this.relayAddress = relayAddress;
    }

    void addListenAddress(IpAddress address) {
        listening.add(address);
        if (relayAddress.isWildcard()) {
            relayAddress = address;
        }
    }

    void open(List<Subnet> networks) {
        opened = List.copyOf(networks);
    }

    IpAddress relayAddress() {
        return relayAddress;
    }

    /**
     * Returns whether a peer address is allowed. An internal address must be in an opened network, even if the server has one itself,
     * because a router may forward public ports to the server. A server on loopback also serves its own machine. As in coturn, link-local
     * addresses are forbidden, unless the server itself has one, because cloud providers run their metadata services there.
     */
    boolean allows(IpAddress named) {
        IpAddress peer = named.unwrapIpv4();
        return named.v4() == relayAddress.v4()
                && !peer.isWildcard()
                && !peer.isMulticastOrReserved()
                && (!isLinkLocal(peer) || isLinkLocal(relayAddress))
                && (peer.equals(relayAddress) || relayAddress.isLoopback() || !listening.contains(peer))
                && (!peer.isLoopback() || relayAddress.isLoopback())
                && (peer.equals(relayAddress)
                        || !isInternal(peer)
                        || opened.stream().anyMatch(network -> network.contains(peer)));
    }

    /** IPv6 has no NAT, so the server's neighbours behind its firewall have global addresses. */
    private boolean isInternal(IpAddress peer) {
        return peer.isPrivate()
                || (!peer.v4() && !peer.isLoopback() && new Subnet(relayAddress, IPV6_LINK_BITS).contains(peer));
    }

    /** Tests for 169.254/16 or fe80::/10. */
    private static boolean isLinkLocal(IpAddress ip) {
        byte[] bytes = ip.toArray();
        int first = (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
        return ip.v4() ? first == 0xa9fe : (first & 0xffc0) == 0xfe80;
    }

    /** Returns whether a relay socket may send to this peer. */
    boolean allows(Endpoint peer) {
        return peer.port() != 0 && allows(peer.ip()) && (!peer.ip().equals(relayAddress) || relayAddress.isLoopback());
    }
}
