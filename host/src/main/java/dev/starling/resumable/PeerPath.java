package dev.starling.resumable;

import dev.starling.core.Env;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.Claim;
import dev.starling.internal.host.liveness.Claim.Urgency;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.liveness.Verdict;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.resumable.StreamDriver.Attachment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the resumable streams with one remote peer on the best working connection. Both sides send heartbeats, and only a stream's opener
 * moves it. Runs on the host's event loop.
 */
final class PeerPath implements Claim.Holder {
    private static final String TAG = "resumable";

    /** Rounds are up to a quarter of a second apart, so this yields a heartbeat in each second. */
    private static final long HEARTBEAT_NS = Timing.HEARTBEAT_NS - 4 * PathKeeper.ROUND_NS / 5;

    private static final long CANDIDATE_WAIT_NS = Timing.RETRANSMISSION_NS;

    /** A stream is in use if it has had data this shortly before an outage was noticed, or since then. */
    private static final long IN_USE_NS = Timing.SHORT_OUTAGE_NS;

    /** The time before a stream's expiry in which it is urgent, so that it does not expire during a backoff. */
    private static final long LAST_CHANCE_NS = Timing.SHORT_OUTAGE_NS / 2;

    private record Reception(long totalBytes, long atNs) {}

    private final PathKeeper keeper;
    private final PeerId peer;
    private final Claim opened;
    private final Claim accepted;
    /** The connections that carry streams, each with its last received data. */
    private final Map<HostConnection, Reception> carrying = new LinkedHashMap<>(2);

    private long heartbeatNs;
    private long attachedNs;
    private long usedNs = Long.MIN_VALUE / 2;
    /** The time of the last round in which no path was in doubt. */
    private long workingNs;

    PeerPath(PathKeeper keeper, PeerId peer, long nowNs) {
        this.keeper = keeper;
        this.peer = peer;
        opened = keeper.liveness.claim(peer, Need.OPENED_STREAM, this);
        accepted = keeper.liveness.claim(peer, Need.ACCEPTED_STREAM, this);
        heartbeatNs = nowNs + HEARTBEAT_NS;
        workingNs = nowNs;
        keeper.host.protect(peer, TAG, true);
    }

    @Override
    public void onChange() {
        keeper.checkSoon();
    }

    @Override
    public void onSearchFailed(PeerException cause) {
        keeper.host.incrementCounter("resume-search-failed");
    }

    void check(List<ResumingStream> streams, long nowNs) {
        Set<HostConnection> carriers = new LinkedHashSet<>();
        List<ResumingStream> doubtful = new ArrayList<>();
        for (ResumingStream stream : streams) {
            if (!check(stream, carriers, nowNs)) {
                doubtful.add(stream);
            }
        }
        heartbeatNs = nowNs >= heartbeatNs ? nowNs + HEARTBEAT_NS : heartbeatNs;
        setCarrying(carriers);
        carrying.replaceAll((connection, last) -> checkHeartbeats(connection, last, nowNs));
        workingNs = doubtful.isEmpty() ? nowNs : workingNs;
        boolean urgent =
                workingNs - usedNs < IN_USE_NS || doubtful.stream().anyMatch(stream -> expiresSoon(stream, nowNs));
        Urgency urgency = urgent ? Urgency.URGENT : Urgency.NORMAL;
        opened.set(doubtful.stream().anyMatch(stream -> stream.key.opener()) ? urgency : Urgency.NONE);
        accepted.set(doubtful.stream().anyMatch(stream -> !stream.key.opener()) ? urgency : Urgency.NONE);
    }

    private void setCarrying(Set<HostConnection> next) {
        for (HostConnection one : List.copyOf(carrying.keySet())) {
            if (!next.contains(one)) {
                carrying.remove(one);
                keeper.liveness.expectHeartbeats(one, false);
            }
        }
        for (HostConnection one : next) {
            if (carrying.putIfAbsent(one, new Reception(-1, 0)) == null) {
                keeper.liveness.expectHeartbeats(one, true);
            }
        }
    }

    /** The host notices by itself if nothing arrives. QUIC may still receive acknowledgements while all its data is lost. */
    private Reception checkHeartbeats(HostConnection connection, Reception last, long nowNs) {
        long totalBytes = InternalConnection.of(connection).progress().receivedBytes();
        if (totalBytes == last.totalBytes && nowNs - last.atNs < Timing.SAMPLE_NS) {
            return last;
        }
        if (totalBytes == last.totalBytes && connection.remoteAddress().has(MultiaddrProtocol.QUIC_V1)) {
            keeper.liveness.onHeartbeatsLate(connection);
        }
        return new Reception(totalBytes, nowNs);
    }

    private static boolean expiresSoon(ResumingStream stream, long nowNs) {
        long sinceNs = stream.driver.waitingSinceNs();
        return sinceNs != Env.NEVER && nowNs - sinceNs > stream.driver.timeoutNs() - LAST_CHANCE_NS;
    }

    /** Advances a stream, and returns whether its paths are beyond doubt. */
    private boolean check(ResumingStream stream, Set<HostConnection> carriers, long nowNs) {
        Attachment attachment = stream.driver.attachment();
        usedNs = attachment.newBytes() > 0 || stream.undeliveredBytes() > 0 ? nowNs : usedNs;
        HostConnection current = attachment.current();
        Verdict verdict = Verdict.LIVE;
        boolean heartbeat = false;
        // Heartbeats would use up the allowance of a limited circuit.
        if (current != null && current.relayLimit().isEmpty()) {
            verdict = keeper.liveness.verdict(current);
            heartbeat = carriers.add(current) && nowNs >= heartbeatNs;
        }
        stream.driver.tick(verdict.isSilent(), heartbeat);
        HostConnection working = current != null && !verdict.isSilent() && current.isOpen() ? current : null;
        HostConnection candidate = attachment.candidate();
        boolean moving = candidate != null && opened.usable().contains(candidate);
        if (stream.key.opener() && !moving) {
            choose(stream, attachment, working, nowNs);
        }
        return working != null && verdict == Verdict.LIVE && !(moving && nowNs - attachedNs >= CANDIDATE_WAIT_NS);
    }

    /** Moves a stream if there is a better connection than its working one. */
    private void choose(ResumingStream stream, Attachment attachment, @Nullable HostConnection working, long nowNs) {
        // A RESUME frame that overtook the OPEN frame would end the stream.
        if (working != null && (!attachment.accepted() || opened.rank(working) == 0)) {
            return;
        }
        // A stream never moves to a limited circuit, which would get around the limit.
        opened.usable().reversed().stream()
                .filter(one -> one.relayLimit().isEmpty())
                .filter(one -> working == null
                        || (opened.rank(one) < opened.rank(working) && !stream.driver.wasRefusedOn(one)))
                .min(Comparator.comparingInt(opened::rank))
                .ifPresent(best -> {
                    attachedNs = nowNs;
                    keeper.resume.accept(stream, best);
                });
    }

    void close() {
        setCarrying(Set.of());
        opened.close();
        accepted.close();
        keeper.host.protect(peer, TAG, false);
    }
}
