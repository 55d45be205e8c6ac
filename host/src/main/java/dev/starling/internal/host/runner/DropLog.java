package dev.starling.internal.host.runner;

/** Reports the losses of a bounded queue to the system logger {@code dev.starling.programs}, which is the name that was released. */
public final class DropLog {
    private DropLog() {}

    /** Logs the running total each time it has grown sixteenfold, so that a flood does not fill the log. */
    public static void report(long total, String what) {
        if (Long.bitCount(total) == 1 && Long.numberOfTrailingZeros(total) % 4 == 0) {
            System.getLogger("dev.starling.programs").log(System.Logger.Level.WARNING, what + "; so far: " + total);
        }
    }
}
