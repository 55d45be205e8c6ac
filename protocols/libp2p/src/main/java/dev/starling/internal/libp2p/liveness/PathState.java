package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.libp2p.liveness.Timing.HEARTBEAT_LATE_NS;
import static dev.starling.internal.libp2p.liveness.Timing.HEARTBEAT_NS;
import static dev.starling.internal.libp2p.liveness.Timing.LONG_AGO;
import static dev.starling.internal.libp2p.liveness.Timing.RETRANSMISSION_NS;
import static dev.starling.internal.libp2p.liveness.Timing.ROUND_TRIPS;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.liveness.LivenessInput.Path;
import org.jspecify.annotations.Nullable;

/** The verdict on one connection. */
final class PathState {
    private static final int BULK_BYTES = 8 << 10;
    private static final int SPARSE_SNAPSHOTS_MAX = 3;

    /** The order in which the connections have opened, which their ids do not show. */
    final long sequence;

    Path path;
    Verdict verdict = Verdict.LIVE;
    boolean probing;
    long probedNs = LONG_AGO;
    /** The time at which the last probe with a response was sent. */
    long answeredProbeNs = LONG_AGO;
    /** The beginning of the suspicion, or the time of later data. */
    long quietNs;
    /** The last time at which the connection was silent. */
    long silentNs = LONG_AGO;
    /** Whether packets without stream data have arrived since a response became overdue. */
    boolean stalled;
    /** Whether the connection has been replaced during its current silence. */
    boolean wasReplaced;
    /** Whether the connection has taken part in a trial. */
    boolean tried;
    /** The connection that has taken over because it delivers more, and the reason. */
    @Nullable
    PathState better;

    Preference reason = Preference.SILENT;

    /** The time at which {@link #better} ends without a trial. */
    long betterUntilNs = Env.NEVER;

    private final FalseAlarms falseAlarms;
    /** The beginning of a silence that has outlasted the timeout, or would have without {@link #falseAlarms}. */
    private long overdueSinceNs = Env.NEVER;

    private long stallPenaltyNs;
    private long streamDataNs;
    private Verdict reported = Verdict.LIVE;
    private @Nullable PathState reportedSuccessor;
    private boolean needsRoundTrip;
    /** The time of the last probe, or of later stream data. */
    private long dataNs;
    /** The number of snapshots with little data after which a verdict that bulk data has revoked holds again. */
    private int sparseSnapshotsLeft;

    /** The addition to the timeouts of a path on which bulk data arrives with long gaps. */
    private long gapAllowanceNs;

    private long gapAllowanceEndNs;
    private @Nullable Evidence unknownToPeer;
    private long timeoutMaxNs = Env.NEVER;
    private long abortedAtCount = -1;

    PathState(Path path, long sequence, FalseAlarms falseAlarms) {
        this.falseAlarms = falseAlarms;
        this.sequence = sequence;
        this.path = path;
    }

    boolean isUsable() {
        return path.open() && !verdict.isSilent();
    }

    boolean isPreferable() {
        return isUsable() && better == null;
    }

    /** Returns whether the network may treat this connection better than another. A newer circuit may use another connection to the relay. */
    boolean competesWith(PathState other) {
        return !path.limited()
                && (path.medium() != other.path.medium()
                        || (path.medium() == Medium.CIRCUIT && sequence > other.sequence));
    }

    /** Returns whether data has been missing for longer than one lost packet explains, although acknowledgements have arrived. */
    boolean hasStalled(long nowNs) {
        return stalled && nowNs - (path.heartbeats() ? streamDataNs : dataNs) >= HEARTBEAT_LATE_NS;
    }

    /** A pause of the network can look like a stall, so the demotion ends by itself. It lasts twice as long each time. */
    void limitDemotion(long nowNs) {
        stallPenaltyNs = Math.clamp(2 * stallPenaltyNs, Timing.TRIAL_INTERVAL_NS, Timing.BACKOFF_MAX_NS);
        betterUntilNs = nowNs + stallPenaltyNs;
    }

    /** Takes received data as evidence that the path works. */
    void update(Path next, long nowNs) {
        boolean received = next.receiveCount() != path.receiveCount();
        long bytes = next.receivedBytes() - path.receivedBytes();
        path = next;
        gapAllowanceNs = nowNs < gapAllowanceEndNs ? gapAllowanceNs : 0;
        if (!received) {
            return;
        }
        streamDataNs = bytes > 0 ? nowNs : streamDataNs;
        unknownToPeer = null;
        timeoutMaxNs = Env.NEVER;
        stalled = needsRoundTrip && path.medium() == Medium.QUIC && bytes == 0;
        if (stalled) {
            // QUIC's acknowledgements are small, and pass where its data does not.
            return;
        }
        if (verdict != Verdict.LIVE && bytes >= BULK_BYTES && nowNs - quietNs > RETRANSMISSION_NS) {
            // On a slow uplink, bulk data arrives with long gaps. Moving the streams after each would stop all
            // progress.
            long gapNs = (path.heartbeats() ? HEARTBEAT_LATE_NS : RETRANSMISSION_NS) + nowNs - quietNs;
            gapAllowanceNs = Math.clamp(ROUND_TRIPS * gapNs, gapAllowanceNs, ROUND_TRIPS * Timing.SHORT_OUTAGE_NS / 2);
            gapAllowanceEndNs = nowNs + ROUND_TRIPS * Timing.SHORT_OUTAGE_NS;
        }
        quietNs = nowNs;
        dataNs = bytes > 0 || path.medium() != Medium.QUIC ? nowNs : dataNs;
        if (!needsRoundTrip) {
            verdict = Verdict.LIVE;
        } else if (bytes >= BULK_BYTES) {
            // The response waits behind this data.
            sparseSnapshotsLeft = verdict.isSilent() || sparseSnapshotsLeft > 0 ? SPARSE_SNAPSHOTS_MAX : 0;
            verdict = Verdict.SUSPECT;
        } else if (bytes > 0 && --sparseSnapshotsLeft == 0) {
            verdict = Verdict.SILENT;
        }
    }

    void suspect(boolean roundTrip, Env<? super LivenessOutput> env) {
        needsRoundTrip |= roundTrip;
        if (verdict == Verdict.LIVE) {
            verdict = Verdict.SUSPECT;
            quietNs = env.nowNs();
            probe(env);
        }
    }

    void probeNow(Env<? super LivenessOutput> env) {
        suspect(/* roundTrip= */ false, env);
        probe(env);
    }

    private void probe(Env<? super LivenessOutput> env) {
        if (!probing) {
            probing = true;
            probedNs = env.nowNs();
            dataNs = probedNs;
            env.out(new LivenessOutput.Probe(path.id()));
        }
    }

    /** A probe that fails, as at a limit on streams, says nothing about the path. */
    void onProbed(boolean answered) {
        probing = false;
        answeredProbeNs = answered ? probedNs : answeredProbeNs;
        if (answered || !verdict.isSilent()) {
            verdict = Verdict.LIVE;
            needsRoundTrip = false;
            stalled = false;
            sparseSnapshotsLeft = 0;
            unknownToPeer = null;
            timeoutMaxNs = Env.NEVER;
        }
    }

    /** Records the result of a census. The connection then gets no more time than the one on which the peer has responded. */
    void onUnknownToPeer(Evidence evidence, long timeoutNs) {
        unknownToPeer = evidence;
        timeoutMaxNs = timeoutNs;
    }

    /** Applies the timeouts, and returns the time of the next one. */
    long advance(Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        if (verdict == Verdict.LIVE) {
            // The path may have failed just after the data that ended the last suspicion.
            long againNs = probing && !path.heartbeats() ? dataNs + HEARTBEAT_LATE_NS : Env.NEVER;
            if (nowNs < againNs) {
                return againNs;
            }
            suspect(/* roundTrip= */ path.medium() == Medium.QUIC, env);
        }
        if (verdict == Verdict.SUSPECT) {
            if (nowNs - quietNs >= gapAllowanceNs + probeTimeoutNs()) {
                overdueSinceNs = Math.min(overdueSinceNs, quietNs);
            }
            long timeoutNs = quietNs + Math.min(allowanceNs(nowNs) + probeTimeoutNs(), timeoutMaxNs);
            if (nowNs < timeoutNs) {
                return Math.min(timeoutNs, nowNs + RETRANSMISSION_NS);
            }
            verdict = Verdict.SILENT;
            // After an outage, heartbeats may arrive while the opposite direction is still in its backoff.
            needsRoundTrip |= path.heartbeats();
        }
        silentNs = nowNs;
        if (nowNs - probedNs >= HEARTBEAT_NS) {
            probe(env);
        }
        return nowNs + RETRANSMISSION_NS;
    }

    private long allowanceNs(long nowNs) {
        // Heartbeats do not wait behind this host's data.
        return Math.max(gapAllowanceNs, path.heartbeats() || path.addressGone() ? 0 : falseAlarms.allowanceNs(nowNs));
    }

    private long probeTimeoutNs() {
        if (!needsRoundTrip && !path.heartbeats()) {
            return path.probeTimeoutNs();
        }
        // A measured round trip may have included an outage.
        return RETRANSMISSION_NS
                + (path.measured() ? Math.min(path.probeTimeoutNs(), Timing.SAMPLE_NS) : 2 * RETRANSMISSION_NS);
    }

    /** Closes a replaced connection if there is evidence that it cannot work again. */
    void abortIfDead(Env<? super LivenessOutput> env) {
        Evidence evidence = path.addressGone() ? Evidence.ADDRESS_GONE : unknownToPeer;
        if (verdict == Verdict.REPLACED
                && evidence != null
                && env.nowNs() - quietNs >= silenceMinNs(evidence)
                && abortedAtCount != path.receiveCount()) {
            abortedAtCount = path.receiveCount();
            env.out(new LivenessOutput.Abort(path.id(), path.receiveCount(), evidence));
        }
    }

    /** A second process looks like a restart, and a router with two uplinks like a new address. */
    private static long silenceMinNs(Evidence evidence) {
        return switch (evidence) {
            case RESET -> 0;
            case ADDRESS_GONE -> HEARTBEAT_NS;
            case RESTART -> Timing.RESTART_NS;
        };
    }

    /** Reports changes, and returns whether the connection has just fallen silent or recovered. */
    boolean report(@Nullable PathState replacement, Env<? super LivenessOutput> env) {
        PathState successor = better != null ? better : replacement;
        if (successor == null ? reportedSuccessor != null : !successor.equals(reportedSuccessor)) {
            reportedSuccessor = successor;
            env.out(
                    successor == null
                            ? new LivenessOutput.Restored(path.id())
                            : new LivenessOutput.Superseded(
                                    path.id(), successor.path.id(), better != null ? reason : Preference.SILENT));
        }
        if (verdict == Verdict.LIVE && overdueSinceNs != Env.NEVER) {
            if (wasReplaced || falseAlarms.allowanceNs(env.nowNs()) > 0) {
                falseAlarms.record(env.nowNs() - overdueSinceNs, env.nowNs());
            }
            overdueSinceNs = Env.NEVER;
        }
        wasReplaced = replacement != null || (wasReplaced && verdict.isSilent());
        Verdict shown =
                verdict == Verdict.SUSPECT && env.nowNs() < quietNs + allowanceNs(env.nowNs()) ? Verdict.LIVE : verdict;
        boolean changed = shown.isSilent() != reported.isSilent();
        if (shown != reported) {
            reported = shown;
            env.out(new LivenessOutput.Judged(path.id(), shown));
        }
        return changed;
    }
}
