package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which addresses are never dialed, and gives the reason. */
final class DialRules {
    /** The maximum number of our own addresses, enough for every transport on every interface of a large machine. */
    private static final int OWN_MAX = 256;

    /** The maximum size of an address in bytes. It leaves room to append a peer id within the limit of 1,024. */
    private static final int LENGTH_MAX = 950;

    /** The reason why an address is not dialed. */
    record Refusal(String code, String reason) {}

    private final Predicate<Multiaddr> dialable;
    private final BanList bans;
    private Set<Multiaddr> own = Set.of();
    private Set<Endpoint> ownEndpoints = Set.of();

    DialRules(Predicate<Multiaddr> dialable, BanList bans) {
        this.dialable = dialable;
        this.bans = bans;
    }

    void setListenAddresses(List<Multiaddr> addresses) {
        Set<Multiaddr> all = new LinkedHashSet<>();
        Set<Endpoint> endpoints = new LinkedHashSet<>();
        // A relay's endpoint is not ours, and other peers are reached through it too.
        Stream<Multiaddr> direct = addresses.stream().filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT));
        direct.limit(OWN_MAX).forEach(address -> {
            address.withoutPeerId().ifPresent(all::add);
            address.endpoint().ifPresent(endpoints::add);
        });
        own = all;
        ownEndpoints = endpoints;
    }

    /**
     * Returns the reason why the address must not be dialed, or empty if it may be.
     *
     * @param address an address without a trailing peer id
     */
    Optional<Refusal> refusal(Multiaddr address, long nowNs) {
        if (address.peerId().isPresent() || address.bytes().length() > LENGTH_MAX) {
            return refused("bad-address", "the address is too long or has more than one trailing peer id");
        }
        boolean relayed = address.has(MultiaddrProtocol.P2P_CIRCUIT);
        Optional<Endpoint> endpoint = address.endpoint();
        if (endpoint.isPresent()) {
            IpAddress ip = endpoint.get().ip();
            if (ip.isWildcard() || ip.isMulticastOrReserved()) {
                return refused("bad-address", ip + " is not a unicast address");
            }
            if (endpoint.get().port() == 0) {
                return refused("bad-address", "port 0 cannot be dialed");
            }
            if (bans.isBanned(ip, nowNs)) {
                return refused("banned", ip + " is banned");
            }
        }
        if (own.contains(address) || (!relayed && endpoint.isPresent() && ownEndpoints.contains(endpoint.get()))) {
            return refused("self", "this is our own address");
        }
        if (!dialable.test(address)) {
            return refused("no-transport", "no configured transport supports this address");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> refused(String code, String reason) {
        return Optional.of(new Refusal(code, reason));
    }
}
