package dev.starling.reach;

import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;

/** What every peer brings along to reach others and to be reached. */
public final class Reach {
    private Reach() {}

    /** Adds it to a peer that a world is about to open. */
    public static void joins(PeerOptions options) {
        options.brings(() -> {
            SeenAddresses seen = new SeenAddresses();
            Paths paths = new Paths();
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
                    open,
                    new DialService(),
                    relays,
                    new RelayedPeers(),
                    paths,
                    new MappedCallers(paths, mapped::addresses),
                    introductions,
                    new LostWays(),
                    new HolePuncher(seen, paths),
                    new Ways(paths)));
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
}
