package dev.starling.lab.experiment;

import java.time.Duration;

/** Measures what a simulation costs this process. Other runs that execute at the same time are included. */
public final class Costs {
    private final Duration began = cpu();

    /** Returns the CPU time since this object was created. */
    public double cpuSeconds() {
        return cpu().minus(began).toMillis() / 1000.0;
    }

    /** Returns the size of the heap after a garbage collection. */
    public static long liveHeapBytes() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
