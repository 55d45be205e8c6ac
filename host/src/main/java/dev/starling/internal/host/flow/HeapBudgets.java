package dev.starling.internal.host.flow;

import java.util.EnumMap;
import java.util.Map;

/**
 * The memory limits that follow the size of the heap. All real peers of a process share one set. Each simulated peer has its own,
 * for a fixed heap size, so that a simulation does not depend on the JVM that runs it. This class is thread-safe.
 */
public final class HeapBudgets {
    /** The budgets of the real world. */
    public static final HeapBudgets PROCESS =
            new HeapBudgets(Runtime.getRuntime().maxMemory());

    public static final long SIMULATED_HEAP_BYTES = 4L << 30;

    /** A use of memory, with its share of the heap. Without {@link #WINDOWS}, the shares add up to less than the heap. */
    public enum Use {
        /** Data that waits for a slow reader, in streams, data channels and relays. */
        BACKLOGS(8),
        /** The growth of receive windows. The data that fills them is part of {@link #BACKLOGS}. */
        WINDOWS(4),
        /** The part of send and copy buffers that only increases throughput. */
        BUFFERS(2),
        /** Content that is fetched before it is read. */
        READ_AHEAD(2),
        /** Messages that are held as a whole. */
        MESSAGES(4),
        /** The queues and the incomplete datagrams of datagram sockets. */
        DATAGRAMS(1),
        // Each of the following belongs to one feature, which does its own accounting.
        QUIC(4),
        ROOM_QUEUES(3),
        MAILBOX_QUEUES(1),
        BITSWAP_OUTBOUND(2),
        BITSWAP_INBOUND(1),
        BLOCK_CACHE(2);

        private final int partsOf32;

        Use(int partsOf32) {
            this.partsOf32 = partsOf32;
        }
    }

    private final long heapBytes;
    private final Map<Use, ByteBudget> budgets = new EnumMap<>(Use.class);

    public HeapBudgets(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public synchronized ByteBudget get(Use use) {
        return budgets.computeIfAbsent(use, first -> new ByteBudget(limitBytes(use)));
    }

    /** Returns the size of a share, for a feature that does its own accounting. */
    public long limitBytes(Use use) {
        return heapBytes / 32 * use.partsOf32;
    }
}
