package dev.starling.internal.host.bootstrap;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link BootstrapFallback} over to the next run of a host that has no state folder. It is saved after a second, because many
 * commands are short, and then at growing intervals.
 */
public final class RememberedPeers implements HostProtocol {
    private static final Backoff INTERVALS = Backoff.exponential(SECOND, HOUR);

    private final List<Multiaddr> earlier;
    private final Consumer<List<Multiaddr>> save;
    private Set<Multiaddr> saved;
    private int checks;
    private LinkLoop.@Nullable Timer timer;

    /**
     * @param earlier the addresses that an earlier run with the same bootstrap list has saved
     * @param save replaces those addresses; it runs in a task, and may block
     */
    public RememberedPeers(List<Multiaddr> earlier, Consumer<List<Multiaddr>> save) {
        this.earlier = List.copyOf(earlier);
        this.save = save;
        saved = Set.copyOf(earlier);
    }

    /** Returns the addresses of an earlier run, if one of the protocols has them. */
    public static List<Multiaddr> among(List<HostProtocol> protocols) {
        for (HostProtocol protocol : protocols) {
            if (protocol instanceof RememberedPeers remembered) {
                return remembered.earlier;
            }
        }
        return List.of();
    }

    @Override
    public void begin(ProtocolHost host) {
        timer = host.eventLoop().timer(() -> host.withPeerBook(book -> saveIfChanged(host, book)));
        timer.at(host.eventLoop().nowNs() + INTERVALS.delayNs(++checks));
    }

    private void saveIfChanged(ProtocolHost host, PeerBook book) {
        if (timer == null) {
            return;
        }
        long nowNs = host.eventLoop().nowNs();
        List<Multiaddr> reached = BootstrapFallback.reached(host.bootstrap(), book, nowNs);
        // A run without a network must not erase what the next one needs.
        if (!reached.isEmpty() && !saved.containsAll(reached)) {
            saved = Set.copyOf(reached);
            host.spawn("remember peers", () -> save.accept(reached));
        }
        timer.at(nowNs + INTERVALS.delayNs(++checks));
    }

    @Override
    public void end() {
        if (timer != null) {
            timer.at(Env.NEVER);
            timer = null;
        }
    }
}
