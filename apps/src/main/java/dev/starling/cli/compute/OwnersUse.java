package dev.starling.cli.compute;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether the owner of this computer needs it himself. Not at every twitch: it is in use when others than us have needed a quarter of it for ten seconds,
 * and free when they have not for a minute.
 */
final class OwnersUse {
    static final Duration EVERY = Duration.ofSeconds(5);
    private static final double SHARE = 0.25;
    private static final int BUSY_LOOKS = 2;
    private static final int FREE_LOOKS = 12;

    /** What can be known of the computer. */
    interface Computer {
        /** The share of all cores that others than us needed since the last time; negative where that is not known. */
        double usedByOthers();

        boolean onBattery();

        LocalTime time();
    }

    private final Computer computer;
    private final @Nullable Hours hours;
    private int busy;
    private int free = FREE_LOOKS;
    private boolean used;

    /** @param hours in which it may be used; null for all */
    OwnersUse(Computer computer, @Nullable Hours hours) {
        this.computer = computer;
        this.hours = hours;
    }

    /** Looks once more; why nothing is to be computed now, or empty where it may. To be asked each {@link #EVERY}. */
    String objection() {
        boolean now = computer.usedByOthers() > SHARE;
        busy = now ? busy + 1 : 0;
        free = now ? 0 : free + 1;
        used = used ? free < FREE_LOOKS : busy >= BUSY_LOOKS;
        if (hours != null && !hours.contains(computer.time())) {
            return "it is not " + hours;
        }
        if (computer.onBattery()) {
            return "the computer is on battery";
        }
        return used ? "the computer is in use" : "";
    }

    /** The one that we are on. */
    static Computer thisComputer() {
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
                return battery.isUsed();
            }

            @Override
            public LocalTime time() {
                return LocalTime.now(ZoneId.systemDefault());
            }
        };
    }

    /** What this process and those that it has begun have needed. */
    private static long ownNs() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }
}
