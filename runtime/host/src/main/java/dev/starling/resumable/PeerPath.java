package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.liveness.Need;
import dev.starling.liveness.Verdict;
import dev.starling.peer.PeerException;
import dev.starling.peer.libp2p.stream.CarrierHost;
import dev.starling.peer.liveness.Claim;
import dev.starling.peer.liveness.Claim.Urgency;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.resumable.StreamDriver.Attachment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the resumable streams with one remote peer on the best working connection. Both sides send heartbeats, and only a stream's opener
 * moves it. Runs on the host's event loop.
 */
final class PeerPath implements Claim.Holder {
    private static final String TAG = "resumable";

    /** Rounds are up to a quarter of a second apart, so this yields a heartbeat in each second. */
    private static final long HEARTBEAT_NS = 800 * MS;

    private static final long CANDIDATE_WAIT_NS = 250 * MS;

    /** A stream is in use if it has had data this shortly before an outage was noticed, or since then. */
    private static final long IN_USE_NS = 10 * SECOND;

    /** The time before a stream's expiry in which it is urgent, so that it does not expire during a backoff. */
    private static final long LAST_CHANCE_NS = 5 * SECOND;

    private final PathKeeper keeper;
    private final PeerId peer;
    private final Claim opened;
    private final Claim accepted;
    private final BulkPath bulk;
    private Set<HostConnection> carrying = Set.of();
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
        bulk = new BulkPath((CarrierHost) keeper.host, nowNs);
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
        bulk.measure(streams, nowNs);
        Set<HostConnection> carriers = new LinkedHashSet<>();
        List<ResumingStream> doubtful = new ArrayList<>();
        for (ResumingStream stream : streams) {
            if (!check(stream, carriers, nowNs)) {
                doubtful.add(stream);
            }
        }
        heartbeatNs = nowNs >= heartbeatNs ? nowNs + HEARTBEAT_NS : heartbeatNs;
        setCarrying(carriers);
        workingNs = doubtful.isEmpty() ? nowNs : workingNs;
        boolean urgent =
                workingNs - usedNs < IN_USE_NS || doubtful.stream().anyMatch(stream -> expiresSoon(stream, nowNs));
        Urgency urgency = urgent ? Urgency.URGENT : Urgency.NORMAL;
        opened.set(doubtful.stream().anyMatch(stream -> stream.key.opener()) ? urgency : Urgency.NONE);
        accepted.set(doubtful.stream().anyMatch(stream -> !stream.key.opener()) ? urgency : Urgency.NONE);
    }

    private void setCarrying(Set<HostConnection> next) {
        carrying.stream()
                .filter(one -> !next.contains(one))
                .forEach(one -> keeper.liveness.expectHeartbeats(one, false));
        next.stream()
                .filter(one -> !carrying.contains(one))
                .forEach(one -> keeper.liveness.expectHeartbeats(one, true));
        carrying = next;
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
        if (working != null && (!attachment.accepted() || (!working.relayed() && !bulk.wantsTcp(working, nowNs)))) {
            return;
        }
        // A stream never moves to a limited circuit, which would get around the limit.
        opened.usable().reversed().stream()
                .filter(one -> one.relayLimit().isEmpty())
                .filter(one -> working == null || (rank(one) < rank(working) && !stream.driver.wasRefusedOn(one)))
                .min(Comparator.comparingInt(this::rank))
                .ifPresent(best -> {
                    attachedNs = nowNs;
                    keeper.resume.accept(stream, best);
                });
    }

    private int rank(HostConnection connection) {
        return connection.relayed() ? 2 : bulk.isLimitedBy(connection) ? 1 : 0;
    }

    void close() {
        setCarrying(Set.of());
        opened.close();
        accepted.close();
        keeper.host.protect(peer, TAG, false);
    }
}
