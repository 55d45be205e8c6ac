package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.LruCache;
import dev.starling.internal.nat.holepunch.NatDescription;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the NATs of this host and of other peers in human-readable form. The best source is a UDP traversal
 * attempt, followed by observed addresses and then plain addresses. Runs on the host's event loop unless a method
 * states otherwise.
 */
final class NatDiagnostics implements HostProtocol {
    private static final int OTHERS_MAX = 256;

    private final ObservedAddresses observed;
    private final LruCache<PeerId, NatDescription> others = new LruCache<>(OTHERS_MAX);
    private volatile @Nullable ProtocolHost host;
    private volatile @Nullable NatDescription searched;
    /** The observed addresses of this host, most observed first. */
    private volatile List<Multiaddr> observedAt = List.of();

    NatDiagnostics(ObservedAddresses observed) {
        this.observed = observed;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        observedAt = observed.observedByAtLeast(1);
    }

    @Override
    public void disconnected(PeerId peer) {
        observedAt = observed.observedByAtLeast(1);
    }

    /** Records the NAT types that a traversal attempt has found. May be called from any thread. */
    void found(Optional<NatDescription> own, PeerId peer, Optional<NatDescription> other) {
        own.ifPresent(side -> searched = side);
        other.ifPresent(side -> others.put(peer, side));
    }

    private static Stream<Endpoint> publicEndpoints(List<Multiaddr> addresses) {
        return addresses.stream().filter(ObservedAddresses::isPublic).flatMap(address -> address.endpoint().stream());
    }

    private static boolean isRelayed(Multiaddr address) {
        return address.has(MultiaddrProtocol.P2P_CIRCUIT);
    }

    /**
     * Describes this host's external address and NAT. Returns empty if it has a public address or no public peer has
     * observed it. May be called from any thread.
     */
    Optional<String> describeLocal() {
        ProtocolHost present = host;
        List<Multiaddr> outer = observedAt;
        if (present == null || outer.isEmpty()) {
            return Optional.empty();
        }
        Multiaddr first = outer.getFirst();
        Endpoint at = first.endpoint().orElseThrow();
        if (publicEndpoints(present.boundAddresses()).anyMatch(own -> own.ip().equals(at.ip()))) {
            return Optional.empty();
        }
        NatDescription known = searched;
        if (known != null && known.at().equals(at.ip())) {
            return Optional.of(known.text());
        }
        boolean udp = first.has(MultiaddrProtocol.UDP);
        long ports = publicEndpoints(outer.stream()
                        .filter(one -> one.has(MultiaddrProtocol.UDP) == udp)
                        .toList())
                .filter(other -> other.ip().equals(at.ip()))
                .distinct()
                .count();
        boolean portPreserved = present.boundAddresses().stream()
                .flatMap(own -> own.endpoint().stream())
                .anyMatch(own -> own.port() == at.port());
        String nat = ports > 1
                ? "a symmetric NAT"
                : portPreserved
                        ? "a router that keeps its ports"
                        : "a NAT that changes its ports, perhaps a symmetric one";
        return Optional.of(new NatDescription(at.ip(), nat).text());
    }

    private String describeLocalOrGuess(ProtocolHost present) {
        return describeLocal()
                .or(() -> publicEndpoints(present.boundAddresses())
                        .findFirst()
                        .map(at -> "at the public address " + at.ip()))
                .orElse("possibly behind a NAT of unknown type (run 'starling netcheck')");
    }

    private String describeRemote(Optional<PeerId> peer, List<Multiaddr> addresses) {
        Optional<IpAddress> at = publicEndpoints(addresses).map(Endpoint::ip).findFirst();
        return peer.map(others::get)
                .map(side -> "was " + side.text() + " when it was last seen")
                .or(() -> at.map(ip ->
                        "at " + ip + " is offline, or is behind a NAT or firewall that blocks inbound connections"))
                .orElse("is offline or not registered with a shared relay");
    }

    @Override
    public Optional<String> explainDialFailure(Optional<PeerId> peer, List<Multiaddr> addresses) {
        ProtocolHost present = host;
        // No NAT is involved on this machine or in the local network.
        boolean far = addresses.isEmpty()
                ? !observedAt.isEmpty()
                : addresses.stream()
                        .anyMatch(address ->
                                ObservedAddresses.isPublic(isRelayed(address) ? relayEndpoint(address) : address));
        if (present == null || !far) {
            return Optional.empty();
        }
        return Optional.of("this side is " + describeLocalOrGuess(present) + ", and the other peer "
                + describeRemote(peer, addresses)
                + SettingHint.BOOTSTRAP.after("; to reach it by its peer id, connect both peers to the same relay")
                + ", such as a 'starling seed --relay', or "
                + SettingHint.MAP_PORTS.after("forward a port on its router"));
    }

    /** Returns the relay's IP address and port from a circuit address. */
    private static Multiaddr relayEndpoint(Multiaddr address) {
        return Multiaddr.of(
                address.components().subList(0, Math.min(2, address.components().size())));
    }
}
