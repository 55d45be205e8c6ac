package dev.starling.internal.programs.wasm;

import com.dylibso.chicory.runtime.Memory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The virtual clock of one run. It advances only when the program sleeps, and without delay, so it is deterministic.
 */
final class ProgramClock {
    /** The start time, the first of January 2000. */
    private static final long START_NS = 946_684_800_000_000_000L;

    // The layout of a WASI subscription. Its first eight bytes are user data, which the event repeats.
    private static final int SUBSCRIPTION_BYTES = 48;
    private static final int TYPE_AT = 8;
    private static final int FILE_AT = 16;
    private static final int TIMEOUT_AT = 24;
    private static final int FLAGS_AT = 40;

    private static final int EVENT_BYTES = 32;
    private static final int EVENT_ERROR_AT = 8;
    private static final int EVENT_TYPE_AT = 10;

    private static final byte CLOCK = 0;
    private static final int ABSOLUTE = 1;

    private long nowNs = START_NS;

    long nowNs() {
        return nowNs;
    }

    /**
     * Implements WASI's {@code poll_oneoff}: advances to the earliest subscription, and returns the number of events
     * written.
     */
    int poll(Memory memory, int from, int to, int count) {
        ByteBuffer wanted = ByteBuffer.wrap(memory.readBytes(from, count * SUBSCRIPTION_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        long firstNs = Long.MAX_VALUE;
        for (int at = 0; at < wanted.limit(); at += SUBSCRIPTION_BYTES) {
            firstNs = Math.min(firstNs, dueNs(wanted, at));
        }
        int events = 0;
        for (int at = 0; at < wanted.limit(); at += SUBSCRIPTION_BYTES) {
            if (dueNs(wanted, at) == firstNs) {
                int event = to + EVENT_BYTES * events;
                byte type = wanted.get(at + TYPE_AT);
                memory.fill((byte) 0, event, event + EVENT_BYTES);
                memory.writeLong(event, wanted.getLong(at));
                memory.writeByte(event + EVENT_TYPE_AT, type);
                if (type != CLOCK && !WasiCalls.isOpen(wanted.getInt(at + FILE_AT))) {
                    memory.writeShort(event + EVENT_ERROR_AT, (short) WasiCalls.BAD_FILE);
                }
                events++;
            }
        }
        nowNs = firstNs;
        return events;
    }

    /** Returns a subscription's due time. Input and output are always ready. */
    private long dueNs(ByteBuffer wanted, int at) {
        if (wanted.get(at + TYPE_AT) != CLOCK) {
            return nowNs;
        }
        long timeout = wanted.getLong(at + TIMEOUT_AT);
        long dueNs = (wanted.get(at + FLAGS_AT) & ABSOLUTE) != 0 ? timeout : nowNs + timeout;
        return timeout < 0 || dueNs < 0 ? Long.MAX_VALUE : Math.max(nowNs, dueNs);
    }
}
