package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.path.Side;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.streams.known.Recent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What stands before this host and before others, in words for people, as far as anybody has told: searches for a way know most,
 * those who see this host something, addresses a little. On the home loop, except where it says otherwise.
 */
final class Sides implements HostProtocol {
    private static final int OTHERS_MAX = 256;

    private final SeenAddresses seen;
    private final Recent<PeerId, Side> others = new Recent<>(OTHERS_MAX);
    private volatile @Nullable ProtocolHost host;
    private volatile @Nullable Side searched;
    /** Where others see us, most seen first. */
    private volatile List<Multiaddr> seenAt = List.of();

    Sides(SeenAddresses seen) {
        this.seen = seen;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        seenAt = seen.by(1);
    }

    @Override
    public void disconnected(PeerId peer) {
        seenAt = seen.by(1);
    }

    /** A search for a way is over. From any thread. */
    void found(Optional<Side> own, PeerId peer, Optional<Side> other) {
        own.ifPresent(side -> searched = side);
        other.ifPresent(side -> others.put(peer, side));
    }

    private static Stream<Endpoint> places(List<Multiaddr> addresses) {
        return addresses.stream().filter(SeenAddresses::isPublic).flatMap(address -> address.endpoint().stream());
    }

    private static boolean isRelayed(Multiaddr address) {
        return address.has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /** Where this host is, and behind what; empty for a public address, and where nobody on the internet has told. From any thread. */
    Optional<String> own() {
        ProtocolHost present = host;
        List<Multiaddr> outer = seenAt;
        if (present == null || outer.isEmpty()) {
            return Optional.empty();
        }
        Multiaddr first = outer.getFirst();
        Endpoint at = first.endpoint().orElseThrow();
        if (places(present.bound()).anyMatch(own -> own.ip().equals(at.ip()))) {
            return Optional.empty();
        }
        Side known = searched;
        if (known != null && known.at().equals(at.ip())) {
            return Optional.of(known.text());
        }
        boolean udp = first.has(MultiaddrProtocol.UDP);
        long ports = places(outer.stream()
                        .filter(one -> one.has(MultiaddrProtocol.UDP) == udp)
                        .toList())
                .filter(other -> other.ip().equals(at.ip()))
                .distinct()
                .count();
        boolean kept = present.bound().stream()
                .flatMap(own -> own.endpoint().stream())
                .anyMatch(own -> own.port() == at.port());
        String nat = ports > 1
                ? "a symmetric NAT"
                : kept ? "a router that keeps its ports" : "a NAT that changes its ports, perhaps a symmetric one";
        return Optional.of(new Side(at.ip(), nat).text());
    }

    private String ownAtWorst(ProtocolHost present) {
        return own().or(() -> places(present.bound()).findFirst().map(at -> "at the public address " + at.ip()))
                .orElse("behind a NAT of unknown kind, or none ('starling netcheck' tells)");
    }

    private String other(Optional<PeerId> peer, List<Multiaddr> addresses) {
        Optional<IpAddress> at = places(addresses).map(Endpoint::ip).findFirst();
        return peer.map(others::get)
                .map(side -> "was " + side.text() + " when it was last met")
                .or(() -> at.map(
                        ip -> "at " + ip + " does not run, or is behind a NAT or firewall that lets no strangers in"))
                .orElse("does not run, or is behind a NAT of unknown kind, which only a relay between both could tell");
    }

    @Override
    public Optional<String> whyUnreached(Optional<PeerId> peer, List<Multiaddr> addresses) {
        ProtocolHost present = host;
        // On this machine and in the own network no NAT is in the way.
        boolean far = addresses.isEmpty()
                ? !seenAt.isEmpty()
                : addresses.stream()
                        .anyMatch(address -> SeenAddresses.isPublic(isRelayed(address) ? front(address) : address));
        if (present == null || !far) {
            return Optional.empty();
        }
        return Optional.of("this side is " + ownAtWorst(present) + ", the other " + other(peer, addresses)
                + "; it is reached by its peer id while both are connected with the same relay (--bootstrap of a 'starling seed"
                + " --relay'), or at a port that its router forwards (--map-ports, or --announce)");
    }

    /** The relay's own place in an address that goes by it. */
    private static Multiaddr front(Multiaddr address) {
        return Multiaddr.of(
                address.components().subList(0, Math.min(2, address.components().size())));
    }
}
