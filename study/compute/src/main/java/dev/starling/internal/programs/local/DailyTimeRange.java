package dev.starling.internal.programs.local;

import java.time.LocalTime;
import java.time.format.DateTimeParseException;

/** A daily time range, such as 22:00-07:00, which may span midnight. */
public record DailyTimeRange(LocalTime from, LocalTime to) {

    /** Parses a range, or throws {@link IllegalArgumentException}. */
    public static DailyTimeRange parse(String text) {
        String[] ends = text.split("-", -1);
        try {
            if (ends.length == 2) {
                DailyTimeRange hours = new DailyTimeRange(LocalTime.parse(ends[0]), LocalTime.parse(ends[1]));
                if (!hours.from.equals(hours.to)) {
                    return hours;
                }
            }
        } catch (DateTimeParseException notThat) {
            // Reported below, like any other invalid value.
        }
        throw new IllegalArgumentException(
                "invalid time range \"" + text + "\"; expected two times such as 22:00-07:00");
    }

    boolean contains(LocalTime now) {
        boolean after = !now.isBefore(from);
        boolean before = now.isBefore(to);
        return from.isBefore(to) ? after && before : after || before;
    }

    @Override
    public String toString() {
        return from + "-" + to;
    }
}
