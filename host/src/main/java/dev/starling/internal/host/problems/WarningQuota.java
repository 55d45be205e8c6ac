package dev.starling.internal.host.problems;

import static dev.starling.internal.core.util.Nanos.MINUTE;

/** Lets the {@link Problem}s of one kind log ten warnings a minute, because a thousand topics can fail at once. This class is not thread-safe. */
public final class WarningQuota {
    private static final int WARNINGS_MAX = 10;

    private final ProblemLog log;
    private final String subjects;
    private long minuteEndNs = Long.MIN_VALUE;
    private int warnings;

    /** @param subjects what the warnings are about, such as "topics without peers" */
    public WarningQuota(ProblemLog log, String subjects) {
        this.log = log;
        this.subjects = subjects;
    }

    boolean take(long nowNs) {
        if (nowNs >= minuteEndNs) {
            minuteEndNs = nowNs + MINUTE;
            warnings = 0;
        }
        if (++warnings == WARNINGS_MAX + 1) {
            log.warn("there are further " + subjects + ", whose warnings are left out for a minute");
        }
        return warnings <= WARNINGS_MAX;
    }
}
