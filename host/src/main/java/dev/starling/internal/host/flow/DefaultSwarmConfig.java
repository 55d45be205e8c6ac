package dev.starling.internal.host.flow;

import dev.starling.config.SwarmConfig;

/** Derives a peer's default connection limits from the heap. */
public final class DefaultSwarmConfig {
    /** An idle connection needs far less. The rest is for what a busy one buffers outside the {@link HeapBudgets}. */
    private static final long HEAP_BYTES_PER_CONNECTION = 384 << 10;

    private static final int INBOUND_MIN = 160;
    private static final int INBOUND_MAX = 2048;

    private DefaultSwarmConfig() {}

    public static SwarmConfig of(long heapBytes) {
        return SwarmConfig.ofMany(inboundConnections(heapBytes));
    }

    public static int inboundConnections(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, INBOUND_MIN, INBOUND_MAX);
    }
}
