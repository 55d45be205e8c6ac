package dev.starling.internal.host.problems;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import java.lang.System.Logger.Level;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * A condition that is logged once when it has failed for a grace period, and once when it has then been healthy for a hold time.
 *
 * <p>Failures that are less than a hold time apart are one outage: their durations add up, and they share one warning. Each logged recovery
 * doubles the hold time, so a condition that keeps flapping soon causes at most two lines per hour. This class has no clock and is not
 * thread-safe; its owner calls {@link #tick} at {@link #deadlineNs}.
 */
public final class Problem {
    private static final long HOLD_MIN_NS = 10 * SECOND;
    /** The longest hold time. A condition that has been healthy for twice as long starts again with the shortest. */
    private static final long HOLD_MAX_NS = 3600 * SECOND;

    private final ProblemLog log;
    private final long graceNs;
    private final Supplier<String> warning;
    private final Supplier<String> recovery;
    private long holdNs = HOLD_MIN_NS;
    private boolean failing;
    private boolean logged;
    private LongPredicate mayWarn = nowNs -> true;
    /** Whether the quota has left out the last warning, so that its recovery is not logged either. */
    private boolean omitted;

    private long changedNs;
    /** The failed time of the current outage before {@link #changedNs}. */
    private long failedNs;

    /** Creates a healthy condition. The texts are requested when they are logged, so that they have the latest cause. */
    public Problem(ProblemLog log, long graceNs, Supplier<String> warning, Supplier<String> recovery) {
        this.log = log;
        this.graceNs = graceNs;
        this.warning = warning;
        this.recovery = recovery;
    }

    /** Subjects the warnings to a quota, and returns this problem. */
    public Problem within(WarningQuota quota) {
        mayWarn = quota::take;
        return this;
    }

    /** Records the current state. Repeating a state has no effect. */
    public void update(boolean nowFailing, long nowNs) {
        if (nowFailing == failing) {
            return;
        }
        long lastedNs = nowNs - changedNs;
        if (failing) {
            failedNs += lastedNs;
        } else if (lastedNs >= holdNs) {
            failedNs = 0;
            holdNs = lastedNs >= 2 * HOLD_MAX_NS ? HOLD_MIN_NS : holdNs;
        }
        failing = nowFailing;
        changedNs = nowNs;
    }

    /** Ends the grace period of a current failure that waiting cannot cure. */
    public void skipGrace() {
        failedNs = Math.max(failedNs, graceNs);
    }

    /** Returns when the next line is due, or {@link Env#NEVER}. */
    public long deadlineNs() {
        if (failing == logged) {
            return Env.NEVER;
        }
        return changedNs + (failing ? Math.max(0, graceNs - failedNs) : holdNs);
    }

    /** Logs the line that is due, if there is one. */
    public void tick(long nowNs) {
        if (nowNs < deadlineNs()) {
            return;
        }
        logged = failing;
        if (failing) {
            omitted = !mayWarn.test(nowNs);
        } else {
            failedNs = 0;
            holdNs = Math.min(HOLD_MAX_NS, 2 * holdNs);
        }
        if (!omitted) {
            log.log(failing ? Level.WARNING : Level.INFO, (failing ? warning : recovery).get());
        }
    }
}
