package dev.starling.cli.seed;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.starling.node.monitoring.Scrape;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the resource use of this process. A value that the platform does not report is omitted. */
final class ProcessMetrics {
    private ProcessMetrics() {}

    static void collect(Scrape scrape) {
        SeedMetric.START_TIME.add(scrape, ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .ifPresent(cpu -> SeedMetric.CPU.add(scrape, cpu.toNanos() / 1e9));
        residentBytes().ifPresent(bytes -> SeedMetric.RESIDENT_MEMORY.add(scrape, bytes));
        Runtime runtime = Runtime.getRuntime();
        SeedMetric.HEAP_USED.add(scrape, runtime.totalMemory() - runtime.freeMemory());
        SeedMetric.HEAP_MAX.add(scrape, runtime.maxMemory());
        long gcMs = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> Math.max(0, collector.getCollectionTime()))
                .sum();
        SeedMetric.GC_TIME.add(scrape, gcMs / 1e3);
        SeedMetric.THREADS.add(scrape, ManagementFactory.getThreadMXBean().getThreadCount());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            SeedMetric.OPEN_FDS.add(scrape, unix.getOpenFileDescriptorCount());
            SeedMetric.MAX_FDS.add(scrape, unix.getMaxFileDescriptorCount());
        }
    }

    private static Optional<Long> residentBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> 1024 * Long.parseLong(line.replaceAll("[^0-9]", "")))
                    .findFirst();
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
