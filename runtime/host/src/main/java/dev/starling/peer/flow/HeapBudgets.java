package dev.starling.peer.flow;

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

    private static final long SIMULATED_HEAP_BYTES = 4L << 30;

    /** A use of memory, with its share of the heap. */
    public enum Use {
        /** Data that waits for a slow reader, in streams and relays. */
        BACKLOGS(6),
        /** The growth of receive windows. The data that fills them is part of {@link #BACKLOGS}. */
        WINDOWS(2),
        /** The part of send and copy buffers that only increases throughput. */
        BUFFERS(2),
        /** Content that is fetched before it is read. */
        READ_AHEAD(2),
        /** Messages that a server holds as a whole. */
        MESSAGES(4),
        /** Documents and cached blocks. */
        CONTENT(4);

        private final int sixteenths;

        Use(int sixteenths) {
            this.sixteenths = sixteenths;
        }
    }

    /** Implemented by the link drivers and protocol hosts that have budgets. */
    public interface Source {
        HeapBudgets budgets();
    }

    private final long heapBytes;
    private final Map<Use, ByteBudget> budgets = new EnumMap<>(Use.class);

    public HeapBudgets(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /** Returns the budgets of a link driver or a protocol host, or new ones for the fixed heap size if it is not a {@link Source}. */
    public static HeapBudgets of(Object owner) {
        return owner instanceof Source source ? source.budgets() : new HeapBudgets(SIMULATED_HEAP_BYTES);
    }

    public synchronized ByteBudget get(Use use) {
        return budgets.computeIfAbsent(use, first -> new ByteBudget(limitBytes(use)));
    }

    /** Returns the size of a share, for a feature that does its own accounting. */
    public long limitBytes(Use use) {
        return heapBytes / 16 * use.sixteenths;
    }
}
