package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.util.List;

/** A command from the application or the driver to an {@link MdnsMachine}. */
public sealed interface MdnsCommand {
    /**
     * A local address on a link, with the prefix length that defines its subnet.
     *
     * @param prefixBits 0 to 32 for IPv4, 0 to 128 for IPv6
     */
    record Subnet(IpAddress own, int prefixBits) {
        public Subnet {
            int bits = own.v4() ? 32 : 128;
            if (prefixBits < 0 || prefixBits > bits) {
                throw new IllegalArgumentException(
                        "the prefix length of " + own + " must be 0 to " + bits + " bits, not " + prefixBits);
            }
        }

        /** Returns whether {@code ip} lies in the subnet. */
        public boolean contains(IpAddress ip) {
            return new dev.starling.core.Subnet(own, prefixBits).contains(ip);
        }
    }

    /**
     * Reports that {@code socket} has joined the multicast group on one interface, and starts queries and announcements
     * there. Repeating the command for the same socket updates its subnets.
     *
     * @param group the destination of all messages, such as 224.0.0.251:5353
     * @param subnets the addresses of the interface; they define which senders count as on-link
     */
    record Attach(int socket, Endpoint group, List<Subnet> subnets) implements MdnsCommand {
        public Attach {
            subnets = List.copyOf(subnets);
        }
    }

    /** Removes a socket, together with the peers that were discovered through it. */
    record Detach(int socket) implements MdnsCommand {}

    /**
     * Replaces the local peer's addresses, which may or may not end in {@code /p2p}. Wildcard addresses are useless to
     * other peers, so the driver substitutes the interface addresses. Addresses that the configuration does not permit
     * are not announced.
     */
    record Addresses(List<Multiaddr> own) implements MdnsCommand {
        public Addresses {
            own = List.copyOf(own);
        }
    }

    /** Sends a goodbye on every link. The machine produces no output afterwards. */
    record Stop() implements MdnsCommand {}
}
