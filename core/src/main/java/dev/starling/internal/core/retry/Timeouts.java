package dev.starling.internal.core.retry;

import dev.starling.internal.core.text.Times;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;

/** Formats timeouts for error messages. */
public final class Timeouts {
    private static final MathContext DIGITS = new MathContext(3);

    private Timeouts() {}

    /** Rounds to three digits or to whole seconds, so that the remainder of a timeout reads like the timeout itself. */
    public static String text(Duration timeout) {
        if (timeout.toSeconds() >= 100) {
            long seconds = timeout.plusMillis(500).toSeconds();
            if (seconds % 3600 == 0) {
                return seconds / 3600 + " h";
            }
            return seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
        }
        return Times.text(Duration.ofNanos(new BigDecimal(timeout.toNanos(), DIGITS).longValue()));
    }
}
