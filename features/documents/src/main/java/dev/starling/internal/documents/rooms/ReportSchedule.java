package dev.starling.internal.documents.rooms;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;

/**
 * Decides when a peer reports its clients to the other peers of a room. An idle peer reports only as often as it must renew its own state
 * anyway. Each message tells the receivers how long the next one may take.
 */
final class ReportSchedule {
    /** Browsers remove a client that is silent for 30 seconds. */
    private static final long RENEWAL_NS = 15 * SECOND;

    private static final long IDLE_AFTER_NS = 30 * SECOND;

    private final long activeIntervalNs;
    private long reportNs;
    private long renewalNs = Env.NEVER;
    private long idleFromNs = Env.NEVER;
    private boolean first = true;

    ReportSchedule(long activeIntervalNs) {
        this.activeIntervalNs = activeIntervalNs;
    }

    /** Records that the application has changed its state, or that a browser is connected. */
    void onActivity(long nowNs) {
        idleFromNs = nowNs + IDLE_AFTER_NS;
        reportAt(nowNs + activeIntervalNs);
    }

    void onOwnState(boolean present, long nowNs) {
        renewalNs = present ? nowNs + RENEWAL_NS : Env.NEVER;
    }

    /** Brings the next report forward. */
    void reportAt(long atNs) {
        reportNs = Math.min(reportNs, atNs);
    }

    void repeatFirstReport(long nowNs) {
        first = true;
        reportAt(nowNs);
    }

    void onReport(long nowNs) {
        if (first) {
            idleFromNs = nowNs + IDLE_AFTER_NS;
        }
        first = false;
        reportNs = nowNs + intervalNs(nowNs);
    }

    /** The first report is sent even without clients, because it makes the other peers send theirs. */
    boolean isFirstReport() {
        return first;
    }

    boolean isIdle(long nowNs) {
        return nowNs >= idleFromNs;
    }

    boolean isReportDue(long nowNs) {
        return nowNs >= reportNs;
    }

    boolean isRenewalDue(long nowNs) {
        return nowNs >= renewalNs;
    }

    long intervalNs(long nowNs) {
        return isIdle(nowNs) ? Math.max(activeIntervalNs, RENEWAL_NS) : activeIntervalNs;
    }

    long deadlineNs() {
        return Math.min(reportNs, renewalNs);
    }
}
