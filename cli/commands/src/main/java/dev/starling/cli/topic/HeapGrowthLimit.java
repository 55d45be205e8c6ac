package dev.starling.cli.topic;

import java.util.function.LongSupplier;

/**
 * Requests a full collection whenever the heap has grown by a quarter. The serial collector of JDK 25 grows the old generation up to the
 * maximum heap before it collects it, so a busy chat would otherwise keep every message buffer that was ever promoted. Thread-safe.
 */
final class HeapGrowthLimit {
    private static final long GROWTH_BYTES_MIN = 24 << 20;

    private final LongSupplier heapBytes;
    private final Runnable collect;
    private long limitBytes;

    HeapGrowthLimit(LongSupplier heapBytes, Runnable collect) {
        this.heapBytes = heapBytes;
        this.collect = collect;
        limitBytes = limitAbove(heapBytes.getAsLong());
    }

    static HeapGrowthLimit ofThisProcess() {
        return new HeapGrowthLimit(Runtime.getRuntime()::totalMemory, System::gc);
    }

    private static long limitAbove(long bytes) {
        return bytes + Math.max(GROWTH_BYTES_MIN, bytes / 4);
    }

    synchronized void check() {
        if (heapBytes.getAsLong() > limitBytes) {
            collect.run();
            limitBytes = limitAbove(heapBytes.getAsLong());
        }
    }
}
