package dev.starling.peer.liveness;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.liveness.LivenessInput;
import dev.starling.liveness.LivenessMachine;
import dev.starling.liveness.Verdict;
import dev.starling.peer.libp2p.stream.Supersedable;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.Traffic;
import dev.starling.peer.serving.StarlingPeers;
import java.util.function.Consumer;

/** Describes one connection to its peer's machine, and probes it. Runs on the host's event loop. */
final class MonitoredConnection {
    /** The time for each byte that may still be in flight, assuming 64 kB/s. */
    private static final long BYTE_NS = SECOND / 64_000;

    private static final long UNUSED_NS = 3 * SECOND;

    final HostConnection connection;
    Verdict verdict = Verdict.LIVE;
    boolean heartbeats;
    boolean keepAlive;
    boolean probing;
    boolean dispensable;

    private final PeerMonitor peer;
    private final Liveness liveness;
    private final Traffic traffic;
    private final Probes probes;
    private boolean watchesRedundancy;
    private volatile long drainedNs = Env.NEVER;
    /** Accessed on the connection's event loop. */
    private boolean timesReceptions;

    MonitoredConnection(Liveness liveness, PeerMonitor peer, HostConnection connection) {
        this.liveness = liveness;
        this.peer = peer;
        this.connection = connection;
        traffic = connection.activityMonitor();
        probes = new Probes(connection);
        timesReceptions = Liveness.isBehindNat(connection);
    }

    LivenessInput.Path describe(long usualRoundTripNs) {
        return new LivenessInput.Path(
                connection.number(),
                connection.isOpen(),
                connection.relayLimit().isPresent(),
                heartbeats,
                traffic.receiveCount(),
                receivedBytes(),
                traffic.hasRoundTripTime(),
                traffic.probeTimeoutNs(heartbeats ? 0 : usualRoundTripNs),
                drainedNs);
    }

    /** Applies a change of {@link #heartbeats} or {@link #keepAlive}. */
    void updateIdleTimer() {
        long idleNs = heartbeats ? LivenessMachine.HEARTBEAT_LATE_NS : keepAlive ? LivenessMachine.KEEP_ALIVE_NS : 0;
        Runnable onIdle = heartbeats
                ? () -> suspect(/* roundTrip= */ false)
                : () -> liveness.loop().execute(() -> liveness.suspect(connection));
        traffic.muteUntil(heartbeats ? Env.NEVER : Long.MIN_VALUE);
        connection.loop().execute(() -> {
            traffic.removeIdleCallback();
            if (idleNs > 0 && connection.isOpen()) {
                if (!timesReceptions) {
                    timesReceptions = true;
                    traffic.onSilence(() -> {});
                }
                traffic.whenIdle(idleNs, onIdle);
            }
        });
    }

    /** May be called from any thread. */
    void suspect(boolean roundTrip) {
        peer.submit(new LivenessInput.Suspect(connection.number(), roundTrip));
    }

    void probe(long nowNs) {
        boolean sends = !probing;
        probing = true;
        drainedNs = Env.NEVER;
        connection.loop().execute(() -> {
            // The time counts from here, because this event loop may also be late.
            if (StarlingPeers.isStarling(connection)) {
                drainedNs = Math.max(
                        connection.loop().nowNs() + BYTE_NS * traffic.unansweredBytes(), traffic.backlogEndNs());
            }
            if (sends) {
                probes.probe(answered -> liveness.loop().execute(() -> onProbed(answered, nowNs)));
            }
        });
    }

    private void onProbed(boolean answered, long sentNs) {
        probing = false;
        long nowNs = liveness.loop().nowNs();
        // With heartbeats, the next probe may be far off, so a round trip that has included an outage would never be
        // corrected.
        if (answered && (!heartbeats || nowNs - sentNs < SECOND)) {
            traffic.recordRoundTrip(nowNs - sentNs);
            liveness.rtts.record(nowNs - sentNs, nowNs);
        }
        peer.step(new LivenessInput.Probed(connection.number(), answered));
    }

    /** @param answered called on the connection's event loop */
    void confirm(boolean starling, Consumer<Boolean> answered) {
        connection.loop().execute(() -> probes.confirm(starling, answered));
    }

    void judge(Verdict next) {
        Verdict before = verdict;
        verdict = next;
        traffic.silent(next.isSilent());
        if (connection.isOpen()) {
            ((Supersedable) connection).setSuperseded(next == Verdict.REPLACED);
        }
        if (next.isSilent() && !before.isSilent()) {
            liveness.onSilent(connection);
        } else if (next == Verdict.REPLACED) {
            liveness.onReplaced(connection);
        }
    }

    /** The relay may be the busy party. If it is silent too, its own machine handles that. */
    void abort(long receiveCount) {
        Runnable abort = () -> Probes.afterIteration(connection.loop(), () -> {
            if (traffic.receiveCount() == receiveCount) {
                liveness.host().incrementCounter("way-lost");
                connection.abort(
                        "way-lost", "its network path failed, and there is another connection to the same peer");
            }
        });
        if (!connection.relayed()) {
            abort.run();
            return;
        }
        KnownRoutes.Relay.in(connection.remoteAddress())
                .flatMap(relay -> liveness.monitor(relay.id()).usable().stream()
                        .filter(StarlingPeers::isStarling)
                        .findFirst())
                .flatMap(liveness::monitor)
                .ifPresent(relay -> relay.confirm(
                        /* starling= */ true, answered -> {
                            if (answered) {
                                abort.run();
                            }
                        }));
    }

    private long receivedBytes() {
        return ((Supersedable) connection).receivedBytes();
    }

    /** Closes this connection if it is dispensable, and stays unused while a preferred one responds to a probe. */
    void watchRedundancy() {
        MonitoredConnection kept = dispensable && !watchesRedundancy && connection.isOpen()
                ? peer.connections.values().stream()
                        .filter(this::yieldsTo)
                        .findFirst()
                        .orElse(null)
                : null;
        if (kept == null) {
            return;
        }
        watchesRedundancy = true;
        long ownBytes = receivedBytes();
        long keptCount = kept.traffic.receiveCount();
        if (connection.streamCount() == 0) {
            kept.suspect(/* roundTrip= */ false);
        }
        Runnable check = () -> {
            watchesRedundancy = false;
            boolean works = yieldsTo(kept) && kept.verdict == Verdict.LIVE && kept.traffic.receiveCount() > keptCount;
            if (works && connection.streamCount() == 0 && receivedBytes() == ownBytes) {
                Supersedable.close(connection);
            }
            watchRedundancy();
        };
        liveness.loop().timer(check).at(liveness.loop().nowNs() + UNUSED_NS);
    }

    /** As in the swarm, the dials of the smaller id are preferred, so that the two sides never close both connections. */
    private boolean yieldsTo(MonitoredConnection other) {
        HostConnection kept = other.connection;
        if (!kept.isOpen()
                || kept.relayed() != connection.relayed()
                || !kept.muxer().equals(connection.muxer())) {
            return false;
        }
        return kept.outbound()
                ? !other.dispensable || kept.number() > connection.number()
                : kept.remote().compareTo(liveness.host().identity().peerId()) < 0;
    }
}
