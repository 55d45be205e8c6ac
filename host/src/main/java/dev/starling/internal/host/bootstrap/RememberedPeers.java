package dev.starling.internal.host.bootstrap;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.PeerOptions;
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

    private final Consumer<List<Multiaddr>> save;
    private Set<Multiaddr> saved;
    private int checks;
    private LinkLoop.@Nullable Timer timer;

    private RememberedPeers(List<Multiaddr> earlier, Consumer<List<Multiaddr>> save) {
        this.save = save;
        saved = Set.copyOf(earlier);
    }

    /**
     * Makes a peer fall back on the addresses of an earlier run, and save its own.
     *
     * @param earlier the addresses that an earlier run with the same bootstrap list has saved
     * @param save replaces those addresses; it runs in a task, and may block
     */
    public static void install(PeerOptions options, List<Multiaddr> earlier, Consumer<List<Multiaddr>> save) {
        PeerSettings.of(options).rememberedAddresses(earlier).protocol(new RememberedPeers(earlier, save));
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
