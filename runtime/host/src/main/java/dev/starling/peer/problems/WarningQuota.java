package dev.starling.peer.problems;

import static dev.starling.util.Nanos.MINUTE;

/** Lets the {@link Problem}s of one kind log ten warnings a minute, because a thousand topics can fail at once. This class is not thread-safe. */
public final class WarningQuota {
    private static final int WARNINGS_MAX = 10;

    private final ProblemLog log;
    private final Limit limit;
    private long minuteEndNs = Long.MIN_VALUE;
    private int warnings;

    /**
     * @param name the name under which the omitted warnings are counted
     * @param subject what the warnings are about, such as "a topic without peers"
     */
    public WarningQuota(ProblemLog log, String name, String subject) {
        this.log = log;
        limit = new Limit(
                name,
                "left out a warning about " + subject,
                WARNINGS_MAX + " such warnings a minute",
                "the earlier ones show the likely cause");
    }

    boolean take(long nowNs) {
        if (nowNs >= minuteEndNs) {
            minuteEndNs = nowNs + MINUTE;
            warnings = 0;
        }
        if (++warnings > WARNINGS_MAX) {
            log.limits().reached(limit, nowNs);
        }
        return warnings <= WARNINGS_MAX;
    }
}
