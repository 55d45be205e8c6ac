package dev.starling.internal.host.names;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.function.Consumer;

/** Resolves a server's name until that succeeds, because a peer may start before its network does. Thread-safe. */
public final class RepeatedLookup {
    private static final Backoff BACKOFF = Backoff.exponential(2_000_000_000L, 30_000_000_000L);

    private final LinkDriver links;
    private final Multiaddr name;
    private final Consumer<List<Endpoint>> results;
    private final Consumer<PeerException> firstFailure;
    private volatile boolean cancelled;
    private int failures;

    private RepeatedLookup(
            LinkDriver links, Multiaddr name, Consumer<List<Endpoint>> results, Consumer<PeerException> firstFailure) {
        this.links = links;
        this.name = name;
        this.results = results;
        this.firstFailure = firstFailure;
    }

    /**
     * Starts the lookups. Both callbacks run on the driver's event loop.
     *
     * @param results receives the result of each lookup, which is empty for a failure
     */
    public static RepeatedLookup start(
            LinkDriver links, Multiaddr name, Consumer<List<Endpoint>> results, Consumer<PeerException> firstFailure) {
        RepeatedLookup lookup = new RepeatedLookup(links, name, results, firstFailure);
        links.hostLoop().execute(lookup::resolve);
        return lookup;
    }

    /** Stops the lookups. */
    public void cancel() {
        cancelled = true;
    }

    private void resolve() {
        if (!cancelled) {
            links.resolve(name, this::onAnswer);
        }
    }

    private void onAnswer(DnsaddrOutput.Done answer) {
        if (cancelled) {
            return;
        }
        List<Endpoint> found = answer.addresses().stream()
                .flatMap(address -> address.endpoint().stream())
                .toList();
        if (found.isEmpty()) {
            if (++failures == 1) {
                firstFailure.accept(
                        new PeerException(PeerException.Code.NOT_FOUND, String.join("; ", answer.problems())));
            }
            LinkLoop home = links.hostLoop();
            home.timer(this::resolve).at(home.nowNs() + BACKOFF.jitteredDelayNs(failures, home.random()));
        }
        results.accept(found);
    }
}
