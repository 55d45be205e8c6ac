package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Installs the NAT traversal protocols on a peer and reports what they have found. The methods that take a {@link Peer}
 * are meant for applications. They are thread-safe and do not block. The other methods are meant for world and protocol
 * implementations.
 */
public final class Reach {
    private Reach() {}

    /** Adds the NAT traversal protocols to the options of a peer. A world calls this before it opens the peer. */
    public static void joins(PeerOptions options) {
        options.brings(() -> {
            ObservedAddresses observed = new ObservedAddresses();
            Paths paths = new Paths();
            NatDiagnostics diagnostics = new NatDiagnostics(observed);
            RelayAssistedPunch assistedPunch = new RelayAssistedPunch(paths);
            RelayClient relays = new RelayClient(assistedPunch, options.reservesRelays());
            PortMapper mapped = new PortMapper(options.portLease(), options.portNews());
            AutoNatClient autoNat = new AutoNatClient(observed, mapped::addresses, () -> {
                mapped.refresh();
                relays.reachabilityChanged();
            });
            relays.setAutoNat(autoNat);
            mapped.excluding(autoNat::isUnreachable);
            List<HostProtocol> all = new ArrayList<>(List.of(
                    observed,
                    new RelayTcpFallback(observed),
                    autoNat,
                    new InboundReachabilityCheck(observed, autoNat),
                    diagnostics,
                    new AutoNatServer(),
                    relays,
                    new RelayPeerFinder(),
                    paths,
                    new MappedPortNotifier(paths, mapped::addresses),
                    assistedPunch,
                    new PathMonitor(),
                    new HolePuncher(observed, paths),
                    new UdpTraversalService(paths, diagnostics)));
            if (!options.portLease().isZero()) {
                all.add(mapped);
            }
            return all;
        });
    }

    /**
     * Returns whether the latest AutoNAT checks found that the host accepts unsolicited inbound connections at one of
     * its addresses. Call this on the host's event loop.
     */
    public static boolean isByStrangers(ProtocolHost host) {
        return host.joined(AutoNatClient.class)
                .filter(AutoNatClient::anyReachable)
                .isPresent();
    }

    /**
     * Adds a callback that runs on the host's event loop whenever {@link #isByStrangers} may have changed. The callback
     * must not block.
     *
     * @return a task that removes the callback
     */
    public static Runnable watch(ProtocolHost host, Runnable changed) {
        return host.joined(AutoNatClient.class)
                .map(autoNat -> autoNat.watch(changed))
                .orElse(() -> {});
    }

    /**
     * Returns the peer's addresses that only previously contacted peers have reached. An address-restricted NAT may
     * block all others. The addresses have no peer id.
     */
    public static List<Multiaddr> doubtful(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(AutoNatClient.class)
                .map(AutoNatClient::unconfirmed)
                .orElse(List.of());
    }

    /**
     * Returns the peer's addresses at which an AutoNAT dial-back has succeeded, which can include announced addresses.
     * The addresses have no peer id.
     */
    public static List<Multiaddr> reached(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(AutoNatClient.class)
                .map(AutoNatClient::reached)
                .orElse(List.of());
    }

    /** Returns the STUN endpoints that the peer's connected relays have reported. */
    public static List<Endpoint> reflectors(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(UdpTraversalService.class)
                .map(UdpTraversalService::reflectors)
                .orElse(List.of());
    }

    /**
     * Returns a human-readable description of the peer's observed address and NAT type. The result is empty if the peer
     * has a public address or no public peer has observed it yet.
     */
    public static Optional<String> nat(Peer peer) {
        return ProtocolHost.of(peer).joined(NatDiagnostics.class).flatMap(NatDiagnostics::describeLocal);
    }
}
