package dev.starling.internal.sockets.udp;

/** The monotonic clock and the wall clock of a real world. Tests substitute one whose wall clock jumps. */
public interface WorldClock {
    /** Returns the monotonic time in nanoseconds since the world was opened. All deadlines use it. */
    long nowNs();

    /** Returns the wall-clock time in milliseconds since the epoch. It may jump in either direction. */
    long epochMs();

    /** Returns the system's clocks, with {@link #nowNs()} starting at zero. */
    static WorldClock system() {
        long originNs = System.nanoTime();
        return new WorldClock() {
            @Override
            public long nowNs() {
                return System.nanoTime() - originNs;
            }

            @Override
            @SuppressWarnings("JavaUtilDate")
            public long epochMs() {
                return System.currentTimeMillis();
            }
        };
    }
}
