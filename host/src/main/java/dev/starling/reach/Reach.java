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

/** What every peer brings along to reach others and to be reached. */
public final class Reach {
    private Reach() {}

    /** Adds it to a peer that a world is about to open. */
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

    /** Whether strangers have reached this host directly, at one of its addresses, when others were last asked to try. On the home loop. */
    public static boolean isByStrangers(ProtocolHost host) {
        return host.joined(OpenAddresses.class).filter(OpenAddresses::anyOpen).isPresent();
    }

    /** Calls back on the home loop whenever {@link #isByStrangers} may have changed; returns what ends that. */
    public static Runnable watch(ProtocolHost host, Runnable changed) {
        return host.joined(OpenAddresses.class).map(open -> open.watch(changed)).orElse(() -> {});
    }

    /** Those addresses of a peer, without its id, that only peers have reached which it had dialed before: its router may let in nobody else. */
    public static List<Multiaddr> doubtful(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(OpenAddresses.class)
                .map(OpenAddresses::doubtful)
                .orElse(List.of());
    }

    /** Those addresses of a peer, without its id, at which others have dialed it back; also those that its user has announced. */
    public static List<Multiaddr> reached(Peer peer) {
        return ProtocolHost.of(peer)
                .joined(OpenAddresses.class)
                .map(OpenAddresses::reached)
                .orElse(List.of());
    }

    /** Where the relays that a peer is connected with answer STUN, as far as they have told. */
    public static List<Endpoint> reflectors(Peer peer) {
        return ProtocolHost.of(peer).joined(Ways.class).map(Ways::reflectors).orElse(List.of());
    }

    /** Where others see a peer and behind which kind of NAT, for people; empty for a public address, and while nobody has told. */
    public static Optional<String> nat(Peer peer) {
        return ProtocolHost.of(peer).joined(Sides.class).flatMap(Sides::own);
    }
}
