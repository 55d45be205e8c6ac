package dev.starling.internal.programs.local;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether volunteering must pause for the computer's owner. The computer counts as in use once other processes
 * have taken a quarter of its CPU for ten seconds, and as idle once they have stayed below that for a minute.
 */
public final class IdleMonitor {
    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);
    private static final double BUSY_CPU_FRACTION = 0.25;
    private static final int BUSY_SAMPLES = 2;
    private static final int IDLE_SAMPLES = 12;

    /** The measurements that the decision is based on. */
    interface Computer {
        /**
         * Returns the fraction of all cores that other processes used since the last call, or a negative number if it
         * is unknown.
         */
        double usedByOthers();

        boolean onBattery();

        LocalTime time();
    }

    private final Computer computer;
    private final @Nullable DailyTimeRange hours;
    private int busy;
    private int free = IDLE_SAMPLES;
    private boolean used;

    /**
     * Creates a monitor.
     *
     * @param hours the hours in which computing is allowed, or null for all day
     */
    public IdleMonitor(Computer computer, @Nullable DailyTimeRange hours) {
        this.computer = computer;
        this.hours = hours;
    }

    /**
     * Takes a sample and returns the reason to pause, or an empty string if there is no reason. Call it at intervals of
     * {@link #SAMPLE_INTERVAL}.
     */
    public String pauseReason() {
        boolean now = computer.usedByOthers() > BUSY_CPU_FRACTION;
        busy = now ? busy + 1 : 0;
        free = now ? 0 : free + 1;
        used = used ? free < IDLE_SAMPLES : busy >= BUSY_SAMPLES;
        if (hours != null && !hours.contains(computer.time())) {
            return "the time is outside " + hours;
        }
        if (computer.onBattery()) {
            return "the computer is on battery";
        }
        return used ? "the computer is in use" : "";
    }

    /** Returns the measurements of the local computer. */
    public static Computer thisComputer() {
        Battery battery = Battery.ofThisComputer();
        return new Computer() {
            private long ownNs = ownNs();
            private long atNs = System.nanoTime();

            @Override
            public double usedByOthers() {
                double all = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean known
                        ? known.getCpuLoad()
                        : -1;
                long before = ownNs;
                long since = atNs;
                ownNs = ownNs();
                atNs = System.nanoTime();
                double ours = (double) Math.max(0, ownNs - before)
                        / Math.max(1, atNs - since)
                        / Runtime.getRuntime().availableProcessors();
                return all - ours;
            }

            @Override
            public boolean onBattery() {
                return battery.isDischarging();
            }

            @Override
            public LocalTime time() {
                return LocalTime.now(ZoneId.systemDefault());
            }
        };
    }

    /** Returns the CPU time of this process and its descendants, in nanoseconds. */
    private static long ownNs() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }
}
