package dev.starling.liveness;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.liveness.LivenessInput.Path;

/** The verdict on one connection. */
final class PathState {
    /** The interval at which a doubtful path is surveyed. */
    private static final long SURVEY_NS = 250 * MS;

    private static final long RETRANSMISSION_NS = 250 * MS;
    private static final long UNMEASURED_TIMEOUT_NS = 500 * MS;
    /** A measured round trip may have included an outage. */
    private static final long TIMEOUT_MAX_NS = 2 * SECOND;
    /** The silence that proves a failure. A lost packet is retransmitted after 200 ms, and again after another 400 ms. */
    private static final long PROOF_NS = 850 * MS;

    private static final int BULK_BYTES = 8 << 10;
    private static final int SPARSE_SURVEYS_MAX = 3;
    private static final long SLACK_MAX_NS = 15 * SECOND;
    private static final long SLACK_LIFETIME_NS = 30 * SECOND;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    Path path;
    Verdict verdict = Verdict.LIVE;
    long probedNs = LONG_AGO;
    /** The time of the request for a confirmation that is in flight on this path, or {@link Env#NEVER}. */
    long confirmingNs = Env.NEVER;
    /** The earliest time for the next such request. */
    long nextConfirmNs = LONG_AGO;

    private Verdict reported = Verdict.LIVE;
    private boolean probing;
    private boolean needsRoundTrip;
    /** The beginning of the suspicion, or the time of later data. */
    private long quietNs;

    private long heardNs = LONG_AGO;
    /** The number of surveys with little data after which a verdict that bulk data has revoked holds again. */
    private int sparseSurveysLeft;

    private long slackNs;
    private long slackEndNs;

    PathState(Path path) {
        this.path = path;
    }

    boolean isUsable() {
        return path.open() && !verdict.isSilent();
    }

    /** Takes received data as evidence that the path works. */
    void update(Path next, long nowNs) {
        boolean received = next.receiveCount() != path.receiveCount();
        long bytes = next.receivedBytes() - path.receivedBytes();
        path = next;
        slackNs = nowNs < slackEndNs ? slackNs : 0;
        if (!received) {
            return;
        }
        if (verdict != Verdict.LIVE && bytes >= BULK_BYTES && path.heartbeats() && nowNs - quietNs > SURVEY_NS) {
            // On a slow uplink, bulk data arrives with long gaps. Moving the streams after each would stop all
            // progress.
            slackNs = Math.clamp(3 * (LivenessMachine.HEARTBEAT_LATE_NS + nowNs - quietNs), slackNs, SLACK_MAX_NS);
            slackEndNs = nowNs + SLACK_LIFETIME_NS;
        }
        quietNs = nowNs;
        heardNs = nowNs;
        if (!needsRoundTrip) {
            verdict = Verdict.LIVE;
        } else if (bytes >= BULK_BYTES) {
            // The response waits behind this data.
            sparseSurveysLeft = verdict.isSilent() || sparseSurveysLeft > 0 ? SPARSE_SURVEYS_MAX : 0;
            verdict = Verdict.SUSPECT;
        } else if (bytes > 0 && --sparseSurveysLeft == 0) {
            verdict = Verdict.SILENT;
        }
    }

    void suspect(boolean roundTrip, Env<? super LivenessOutput> env) {
        needsRoundTrip |= roundTrip;
        if (verdict == Verdict.LIVE) {
            verdict = Verdict.SUSPECT;
            quietNs = env.nowNs();
            heardNs = LONG_AGO;
            probe(env);
        }
    }

    private void probe(Env<? super LivenessOutput> env) {
        probing = true;
        probedNs = env.nowNs();
        env.out(new LivenessOutput.Probe(path.id()));
    }

    /** A probe that fails, as at a limit on streams, says nothing about the path. */
    void onProbed(boolean answered) {
        probing = false;
        if (answered || !verdict.isSilent()) {
            verdict = Verdict.LIVE;
            needsRoundTrip = false;
            sparseSurveysLeft = 0;
        }
    }

    /** Applies the timeouts, and returns the time of the next one. */
    long advance(Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        if (verdict == Verdict.LIVE) {
            // The path may have failed just after the data that ended the last suspicion.
            long againNs = probing && !path.heartbeats() ? quietNs + LivenessMachine.HEARTBEAT_LATE_NS : Env.NEVER;
            if (nowNs < againNs) {
                return againNs;
            }
            suspect(/* roundTrip= */ false, env);
        }
        if (verdict == Verdict.SUSPECT) {
            long timeoutNs = quietNs + slackNs + probeTimeoutNs();
            if (nowNs < timeoutNs) {
                return Math.min(timeoutNs, nowNs + SURVEY_NS);
            }
            verdict = Verdict.SILENT;
            // After an outage, heartbeats may arrive while the opposite direction is still in its backoff.
            needsRoundTrip |= path.heartbeats();
        }
        if (!probing && nowNs - probedNs >= SECOND) {
            probe(env);
        }
        return Math.min(nowNs + SURVEY_NS, proofNs() > nowNs ? proofNs() : Env.NEVER);
    }

    private long probeTimeoutNs() {
        if (!needsRoundTrip && !path.heartbeats()) {
            return path.probeTimeoutNs();
        }
        return RETRANSMISSION_NS
                + (path.measured() ? Math.min(path.probeTimeoutNs(), TIMEOUT_MAX_NS) : UNMEASURED_TIMEOUT_NS);
    }

    /** Returns the time from which silence proves a failure. */
    long proofNs() {
        return path.drainedNs() == Env.NEVER
                ? Env.NEVER
                : Math.max(path.drainedNs(), heardNs + LivenessMachine.HEARTBEAT_LATE_NS) + PROOF_NS + slackNs;
    }

    void report(Env<? super LivenessOutput> env) {
        Verdict shown = verdict == Verdict.SUSPECT && env.nowNs() < quietNs + slackNs ? Verdict.LIVE : verdict;
        if (shown != reported) {
            reported = shown;
            env.out(new LivenessOutput.Judged(path.id(), shown));
        }
    }
}
