package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.List;

/**
 * Holds a member's inbound stream, resumption or UDP flow until the seeds and other members have been asked whether it was removed. After a start or an outage, the
 * host may have missed a removal and is not yet connected to those who know, so it waits longer for them. This class is thread-safe.
 */
final class CallerGuard {
    /** With the wait for an exchange, this stays below the 10 s for which a caller waits by default. */
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    private static final Duration USUAL_WAIT = Duration.ofMillis(250);
    /** A longer time between two observations means that the machine has slept. */
    private static final long SLEEP_MS = 10_000;

    private final ProtocolHost host;
    private final DialGuard inquiries;
    private long catchUpEndNs;
    private long observedEpochMs;
    private boolean hadSeed;
    private boolean hadConnection;

    CallerGuard(ProtocolHost host, DialGuard inquiries) {
        this.host = host;
        this.inquiries = inquiries;
    }

    /** Detects the end of an outage: the first working connection, the first one to a seed, or a jump of the clock. Call this about twice a second. */
    synchronized void observe() {
        List<HostConnection> connections = host.connections().stream()
                .filter(one -> !InternalConnection.of(one).activityMonitor().isSilent())
                .toList();
        boolean hasSeed = connections.stream().anyMatch(one -> host.isBootstrapPeer(one.remote()));
        long epochMs = host.eventLoop().epochMs();
        if ((hasSeed && !hadSeed)
                || (!connections.isEmpty() && !hadConnection)
                || epochMs - observedEpochMs > SLEEP_MS) {
            catchUpEndNs = host.eventLoop().nowNs() + CATCH_UP.toNanos();
            inquiries.forget();
        }
        observedEpochMs = epochMs;
        hadSeed = hasSeed;
        hadConnection = !connections.isEmpty();
    }

    /** Discards the responses about a caller, because they are older than an outage. */
    void onPathFailed(PeerId caller) {
        inquiries.forget(caller);
    }

    /** Blocks until the host's rules can decide about a caller. */
    void hold(PeerId caller) {
        inquiries.holdCaller(caller, dialWait());
    }

    private synchronized Duration dialWait() {
        observe();
        return Duration.ofNanos(
                Math.max(USUAL_WAIT.toNanos(), catchUpEndNs - host.eventLoop().nowNs()));
    }
}
