package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Connection;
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
public final class Connectivity {
    private Connectivity() {}

    /** Adds the NAT traversal protocols to the options of a peer. A world calls this before it opens the peer. */
    public static void install(PeerOptions given) {
        PeerSettings options = PeerSettings.of(given);
        options.builtInProtocols(() -> {
            ObservedAddresses observed = new ObservedAddresses();
            PathTracker paths = new PathTracker();
            NatDiagnostics diagnostics = new NatDiagnostics(observed);
            RelayAssistedPunch assistedPunch = new RelayAssistedPunch(paths);
            RelayClient relays = new RelayClient(assistedPunch, options.reservesRelays());
            PortMapper mapped = new PortMapper(options.portLease(), options.portMappingListener());
            AutoNatClient autoNat = new AutoNatClient(observed, mapped::addresses, () -> {
                mapped.refresh();
                relays.reachabilityChanged();
            });
            HolePuncher puncher = new HolePuncher(observed, paths);
            relays.setAutoNat(autoNat);
            mapped.excluding(autoNat::isUnreachable);
            InboundReachabilityCheck inboundCheck = new InboundReachabilityCheck(observed, autoNat);
            List<HostProtocol> all = new ArrayList<>(List.of(
                    observed,
                    new RelayTcpFallback(observed),
                    autoNat,
                    inboundCheck,
                    diagnostics,
                    new AutoNatServer(),
                    new DuplicateIdentities(),
                    relays,
                    new RelayPeerFinder(),
                    paths,
                    new MappedPortNotifier(paths, mapped),
                    assistedPunch,
                    new Liveness(puncher, options.keepAliveInterval()),
                    puncher,
                    new UdpTraversalService(paths, diagnostics)));
            if (options.outboundOnly()) {
                // Each dial-back that a NAT blocks would hold a connection to its server until it times out.
                all.removeAll(List.of(autoNat, inboundCheck));
            }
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
    public static boolean acceptsUnsolicitedInbound(ProtocolHost host) {
        return host.findProtocol(AutoNatClient.class)
                .filter(AutoNatClient::anyReachable)
                .isPresent();
    }

    /**
     * Adds a callback that runs on the host's event loop whenever {@link #acceptsUnsolicitedInbound} may have changed. The callback
     * must not block.
     *
     * @return a task that removes the callback
     */
    public static Runnable onReachabilityChange(ProtocolHost host, Runnable changed) {
        return host.findProtocol(AutoNatClient.class)
                .map(autoNat -> autoNat.watch(changed))
                .orElse(() -> {});
    }

    /**
     * Returns the peer's addresses that only previously contacted peers have reached. An address-restricted NAT may
     * block all others. The addresses have no peer id.
     */
    public static List<Multiaddr> unconfirmedAddresses(Peer peer) {
        return ProtocolHost.of(peer)
                .findProtocol(AutoNatClient.class)
                .map(AutoNatClient::unconfirmed)
                .orElse(List.of());
    }

    /**
     * Returns the peer's addresses at which an AutoNAT dial-back has succeeded, which can include announced addresses.
     * The addresses have no peer id.
     */
    public static List<Multiaddr> confirmedAddresses(Peer peer) {
        return ProtocolHost.of(peer)
                .findProtocol(AutoNatClient.class)
                .map(AutoNatClient::reached)
                .orElse(List.of());
    }

    /**
     * Makes a running peer give up its relay reservations for good, so that another host with the same identity can receive the relayed
     * calls. Open connections stay, and the peer can still dial through relays.
     */
    public static void stopReservingRelays(Peer peer) {
        ProtocolHost.of(peer).findProtocol(RelayClient.class).ifPresent(RelayClient::stopReserving);
    }

    /** Returns the STUN endpoints that the peer's connected relays have reported. */
    public static List<Endpoint> stunServers(Peer peer) {
        return ProtocolHost.of(peer)
                .findProtocol(UdpTraversalService.class)
                .map(UdpTraversalService::reflectors)
                .orElse(List.of());
    }

    /**
     * Returns a human-readable description of the peer's observed address and NAT type. The result is empty if the peer
     * has a public address or no public peer has observed it yet.
     */
    public static Optional<String> describeNat(Peer peer) {
        return ProtocolHost.of(peer).findProtocol(NatDiagnostics.class).flatMap(NatDiagnostics::describeLocal);
    }

    /**
     * Returns how a connection of the local peer {@code peer} was established. The result is tracked for each remote
     * peer, not for each direct connection.
     */
    public static PathKind pathKind(Peer peer, Connection connection) {
        if (connection.relayed()) {
            return PathKind.RELAYED;
        }
        return ProtocolHost.of(peer)
                .findProtocol(PathTracker.class)
                .map(paths -> paths.directPath(connection.remote()))
                .orElse(PathKind.DIALED);
    }

    /**
     * Returns a human-readable explanation of why a connection is still relayed, based on the addresses and NATs of
     * both peers, with a suggested remedy.
     *
     * @return empty if the connection is direct, no traversal attempt has failed yet, or the remote peer does not
     *     report its NAT type
     */
    public static Optional<String> whyRelayed(Peer peer, Connection connection) {
        return ProtocolHost.of(peer)
                .findProtocol(PathTracker.class)
                .filter(paths -> connection.relayed())
                .map(paths -> paths.obstacle(connection.remote()));
    }

    /**
     * Returns a human-readable explanation of why the host has left another connection to the same peer for this one.
     *
     * @return empty if this connection has not replaced another
     */
    public static Optional<String> whyPreferred(Connection connection) {
        return Optional.ofNullable(InternalConnection.of(connection).progress().whyPreferred());
    }
}
