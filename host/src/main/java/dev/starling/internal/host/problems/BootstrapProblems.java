package dev.starling.internal.host.problems;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.LinkLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Logs each configured bootstrap peer that cannot be reached. Addresses with the same peer id are one peer, and a name is reachable if
 * any of its peers is. Runs on the host's event loop.
 */
public final class BootstrapProblems {
    /** Longer than the first backoff, so that a bootstrap peer may restart unnoticed. */
    private static final long GRACE_NS = 5 * SECOND;

    private final Map<Multiaddr, Entry> byAddress = new LinkedHashMap<>();
    private final Predicate<PeerId> connected;
    private final BooleanSupplier isolated;

    /** @param isolated tests whether the host has no connection at all */
    public BootstrapProblems(
            ProblemLog log,
            LinkLoop loop,
            List<Multiaddr> configured,
            Predicate<PeerId> connected,
            BooleanSupplier isolated) {
        this.connected = connected;
        this.isolated = isolated;
        Map<Object, Entry> byPeer = new LinkedHashMap<>();
        for (Multiaddr address : configured) {
            Object key = address.peerId().isPresent() ? address.peerId().get() : address;
            byAddress.put(address, byPeer.computeIfAbsent(key, first -> new Entry(log, loop, address)));
        }
    }

    /** Records the peer that has responded for a configured address. */
    public void reached(Multiaddr configured, PeerId peer) {
        Entry entry = byAddress.get(configured);
        if (entry != null) {
            entry.peer = peer;
            entry.update(false);
        }
    }

    /** Records a failed dial or lookup. The cause has the form " (reason): remedy". */
    public void failed(Multiaddr configured, String cause) {
        Entry entry = byAddress.get(configured);
        if (entry != null && !entry.isConnected()) {
            entry.cause = cause;
            entry.update(true);
        }
    }

    /** Records that a peer with another id has responded. */
    public void wrongPeer(Multiaddr configured, String warning) {
        Entry entry = byAddress.get(configured);
        if (entry != null && !entry.isConnected()) {
            entry.cause = ": " + warning;
            entry.failing = true;
            entry.problem.failPermanently();
        }
    }

    /** Notices bootstrap peers that have connected in another manner than by a bootstrap dial. */
    public void connectionsChanged() {
        byAddress.values().stream().filter(Entry::isConnected).forEach(entry -> entry.update(false));
    }

    public boolean areAllConnected() {
        return byAddress.values().stream().allMatch(Entry::isConnected);
    }

    /** Returns a sentence for each bootstrap peer whose last dial has failed. Any thread may call this. */
    public List<String> unreachable() {
        return byAddress.values().stream()
                .distinct()
                .filter(entry -> entry.failing)
                .map(entry -> "the bootstrap peer " + entry.address + " is not connected" + entry.cause)
                .toList();
    }

    public void cancel() {
        byAddress.values().forEach(entry -> entry.problem.cancel());
    }

    private final class Entry {
        final Multiaddr address;
        final TimedProblem problem;

        @Nullable
        PeerId peer;

        volatile String cause = "";
        volatile boolean failing;

        Entry(ProblemLog log, LinkLoop loop, Multiaddr address) {
            this.address = address;
            peer = address.peerId().orElse(null);
            problem = new TimedProblem(
                    loop,
                    new Problem(
                            log,
                            GRACE_NS,
                            this::warning,
                            () -> "the bootstrap peer " + address + " is reachable again"));
        }

        void update(boolean nowFailing) {
            failing = nowFailing;
            problem.update(nowFailing);
        }

        boolean isConnected() {
            return peer != null && connected.test(peer);
        }

        private String warning() {
            return (isolated.getAsBoolean()
                            ? "no bootstrap peer is connected"
                            : "the bootstrap peer " + address + " is not connected")
                    + cause;
        }
    }
}
