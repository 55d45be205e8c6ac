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
            SeenAddresses seen = new SeenAddresses();
            Paths paths = new Paths();
            Sides sides = new Sides(seen);
            Introductions introductions = new Introductions(paths);
            RelayClient relays = new RelayClient(introductions);
            MappedPorts mapped = new MappedPorts(options.portLease(), options.portNews());
            OpenAddresses open = new OpenAddresses(seen, mapped::addresses, () -> {
                mapped.look();
                relays.look();
            });
            relays.judging(open);
            mapped.without(open::isShut);
            List<HostProtocol> all = new ArrayList<>(List.of(
                    seen,
                    new SecondSight(seen),
                    open,
                    new Strangers(seen, open),
                    sides,
                    new DialService(),
                    relays,
                    new RelayedPeers(),
                    paths,
                    new MappedCallers(paths, mapped::addresses),
                    introductions,
                    new LostWays(),
                    new HolePuncher(seen, paths),
                    new Ways(paths, sides)));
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
        return host.joined(OpenAddresses.class).filter(OpenAddresses::anyOpen).isPresent();
    }

    /**
     * Adds a callback that runs on the host's event loop whenever {@link #isByStrangers} may have changed. The callback
     * must not block.
     *
     * @return a task that removes the callback
     */
    public static Runnable watch(ProtocolHost host, Runnable changed) {
        return host.joined(OpenAddresses.class).map(open -> open.watch(changed)).orElse(() -> {});
    }

    /**
     * Returns the peer's addresses that only previously contacted peers have reached. An address-restricted NAT may
     * block all others. The addresses have no peer id.
     */
    public static List<Multiaddr> doubtful(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(OpenAddresses.class)
                .map(OpenAddresses::doubtful)
                .orElse(List.of());
    }

    /**
     * Returns the peer's addresses at which an AutoNAT dial-back has succeeded, which can include announced addresses.
     * The addresses have no peer id.
     */
    public static List<Multiaddr> reached(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(OpenAddresses.class)
                .map(OpenAddresses::reached)
                .orElse(List.of());
    }

    /** Returns the STUN endpoints that the peer's connected relays have reported. */
    public static List<Endpoint> reflectors(Peer peer) {
        return ProtocolHost.of(peer).joined(Ways.class).map(Ways::reflectors).orElse(List.of());
    }

    /**
     * Returns a human-readable description of the peer's observed address and NAT type. The result is empty if the peer
     * has a public address or no public peer has observed it yet.
     */
    public static Optional<String> nat(Peer peer) {
        return ProtocolHost.of(peer).joined(Sides.class).flatMap(Sides::own);
    }
}
