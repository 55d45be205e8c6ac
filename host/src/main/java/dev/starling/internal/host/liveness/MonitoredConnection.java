package dev.starling.internal.host.liveness;

import dev.starling.core.Env;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.protocol.Traffic;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.transport.ConnectionProgress;
import dev.starling.internal.libp2p.liveness.Evidence;
import dev.starling.internal.libp2p.liveness.LivenessInput;
import dev.starling.internal.libp2p.liveness.Medium;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.liveness.Verdict;
import dev.starling.peer.protocol.HostConnection;
import org.jspecify.annotations.Nullable;

/** Describes one connection to its peer's machine, and probes it. Runs on the host's event loop. */
final class MonitoredConnection {
    final HostConnection connection;
    final Medium medium;
    final ConnectionProgress progress;
    Verdict verdict = Verdict.LIVE;
    boolean heartbeats;
    boolean keepAlive;
    boolean probing;
    boolean dispensable;
    /** Whether the host has dialed this connection for a trial, so that it is redundant beside one of another medium too. */
    boolean alternative;

    boolean superseded;

    private final PeerMonitor peer;
    private final Liveness liveness;
    private final Traffic traffic;
    private final Probes probes;
    /** The count of receptions at which the connection's own address was gone, or -1. Any later input refutes that. */
    private long addressGoneAtCount = -1;

    private boolean watchesRedundancy;
    private long respondedNs;
    private @Nullable ConnectionProgress successor;
    /** Accessed on the connection's event loop. */
    private boolean timesReceptions;

    MonitoredConnection(Liveness liveness, PeerMonitor peer, HostConnection connection) {
        this.liveness = liveness;
        this.peer = peer;
        this.connection = connection;
        traffic = InternalConnection.of(connection).activityMonitor();
        medium = Alternatives.mediumOf(connection.remoteAddress());
        progress = InternalConnection.of(connection).progress();
        probes = new Probes(connection);
        respondedNs = liveness.loop().nowNs() - Timing.HEARTBEAT_NS;
        timesReceptions = Liveness.isBehindNat(connection);
    }

    LivenessInput.Path describe(long usualRoundTripNs) {
        return new LivenessInput.Path(
                connection.number(),
                medium,
                connection.outbound(),
                connection.isOpen(),
                connection.identified().isDone(),
                connection.relayLimit().isPresent(),
                heartbeats,
                traffic.receiveCount(),
                progress.receivedBytes(),
                traffic.hasRoundTripTime(),
                traffic.probeTimeoutNs(heartbeats ? 0 : usualRoundTripNs),
                addressGoneAtCount == traffic.receiveCount() && !mayMigrate());
    }

    void setAddressGone(boolean gone) {
        addressGoneAtCount = gone ? traffic.receiveCount() : -1;
    }

    /** A QUIC client moves its connection to a new address, which succeeds if the server listens there or a new connection has reached it. */
    private boolean mayMigrate() {
        return medium == Medium.QUIC
                && connection.outbound()
                && (peer.listensAt(connection.remoteAddress())
                        || peer.connections.values().stream()
                                .map(one -> one.connection)
                                .anyMatch(one -> one.number() > connection.number()
                                        && one.outbound()
                                        && one.remoteAddress().equals(connection.remoteAddress())));
    }

    /** Applies a change of {@link #heartbeats} or {@link #keepAlive}. */
    void updateIdleTimer() {
        long idleNs = heartbeats ? Timing.HEARTBEAT_LATE_NS : keepAlive ? liveness.keepAliveNs : 0;
        Runnable onIdle = heartbeats
                ? () -> suspect(/* roundTrip= */ false)
                : () -> liveness.loop().execute(() -> liveness.suspect(connection));
        progress.setAlwaysRead(heartbeats);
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

    /** @param starling whether the peer is known to be Starling, which a new connection does not show yet */
    void probe(boolean starling, long nowNs) {
        probing = true;
        int request = liveness.failures.isUntold(peer.peer) ? Pulse.COUNT_AFTER_FAILURE : Pulse.COUNT;
        connection
                .loop()
                .execute(() -> probes.probe(
                        starling,
                        request,
                        (answered, response) -> liveness.loop()
                                .execute(() -> onProbed(
                                        Pulse.probed(connection.number(), answered, response), request, nowNs))));
    }

    private void onProbed(LivenessInput.Probed result, int request, long sentNs) {
        probing = false;
        long nowNs = liveness.loop().nowNs();
        // With heartbeats, the next probe may be far off, so a round trip that has included an outage would never be
        // corrected.
        if (result.answered() && (!heartbeats || nowNs - sentNs < Timing.HEARTBEAT_NS)) {
            traffic.recordRoundTrip(nowNs - sentNs);
            liveness.rtts.record(nowNs - sentNs, nowNs);
        }
        respondedNs = result.answered() ? nowNs : respondedNs;
        peer.step(result);
        if (!verdict.isSilent()) {
            peer.onResponse(connection);
        }
        if (result.answered()) {
            if (request == Pulse.COUNT_AFTER_FAILURE) {
                liveness.failures.onTold(peer.peer);
            } else if (liveness.failures.isUntold(peer.peer)) {
                liveness.suspect(connection);
            }
        }
    }

    /** Sends a request of the probe protocol to a Starling peer. */
    void send(int request) {
        if (StarlingPeers.isStarling(connection)) {
            connection.loop().execute(() -> probes.send(request));
        }
    }

    /** Returns whether the peer has been heard from so recently that a probe would add nothing. */
    boolean isFresh() {
        return verdict == Verdict.LIVE && liveness.loop().nowNs() - respondedNs < Timing.HEARTBEAT_NS;
    }

    void judge(Verdict next) {
        Verdict before = verdict;
        verdict = next;
        traffic.silent(next.isSilent());
        if (next.isSilent() && !before.isSilent()) {
            liveness.onSilent(connection);
        } else if (before.isSilent() && !next.isSilent()) {
            liveness.onPathsChanged(connection.remote());
        }
        if (next == Verdict.REPLACED) {
            liveness.onReplaced(connection);
        }
    }

    void setSuccessor(@Nullable MonitoredConnection next) {
        if (successor != null) {
            successor.setWhyPreferred(null);
        }
        successor = next == null ? null : next.progress;
        superseded = next != null;
        if (connection.isOpen()) {
            InternalConnection.of(connection).setSuperseded(superseded);
        }
    }

    /** Data that has arrived but has not been delivered yet would refute the evidence. */
    void abort(long receiveCount, Evidence evidence) {
        Probes.afterIteration(connection.loop(), () -> {
            if (traffic.receiveCount() == receiveCount) {
                liveness.host().incrementCounter("way-lost");
                connection.abort(
                        CloseCode.WAY_LOST.code,
                        "its network path failed: "
                                + switch (evidence) {
                                    case RESET -> "the peer has lost its end of the connection";
                                    case RESTART -> "the peer has restarted";
                                    case ADDRESS_GONE -> "this host's address has changed";
                                });
            }
        });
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
        long ownBytes = progress.receivedBytes();
        long keptCount = kept.traffic.receiveCount();
        if (connection.streamCount() == 0 && !kept.heartbeats) {
            kept.suspect(/* roundTrip= */ false);
        }
        Runnable check = () -> {
            watchesRedundancy = false;
            boolean works = yieldsTo(kept) && kept.verdict == Verdict.LIVE && kept.traffic.receiveCount() > keptCount;
            if (works && connection.streamCount() == 0 && progress.receivedBytes() == ownBytes) {
                InternalConnection.of(connection).retire();
            }
            watchRedundancy();
        };
        liveness.loop().timer(check).at(liveness.loop().nowNs() + Timing.DIAL_NS);
    }

    /** As in the swarm, the dials of the smaller id are preferred, so that the two sides never close both connections. */
    private boolean yieldsTo(MonitoredConnection other) {
        HostConnection kept = other.connection;
        if (other.superseded || !kept.isOpen()) {
            return false;
        }
        if (alternative && other.medium != medium) {
            return !other.alternative && !kept.relayed();
        }
        if (kept.relayed() != connection.relayed() || !kept.muxer().equals(connection.muxer())) {
            return false;
        }
        return kept.outbound()
                ? !other.dispensable || kept.number() > connection.number()
                : kept.remote().compareTo(liveness.host().identity().peerId()) < 0;
    }
}
